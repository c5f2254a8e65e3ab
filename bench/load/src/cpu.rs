//! CPU time of processes, as counted by the scheduler.

use std::fs;
use std::path::PathBuf;

use anyhow::Context;
use serde_json::{Value, json};

use crate::syscalls::ticks_per_second;

/// CPU time that a process has used, in seconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CpuTime {
    pid: u32,
    /// The time of the current threads: exact, except for threads that are running at the moment.
    threads: f64,
    /// The time in user mode. Like `system` it is sampled at clock ticks, so only their ratio is meaningful.
    user: f64,
    /// The time in the kernel.
    system: f64,
}

impl CpuTime {
    /// The CPU time until now; an error if there is no such process.
    pub fn by(pid: u32) -> anyhow::Result<Self> {
        let process = PathBuf::from(format!("/proc/{pid}"));
        let context = || format!("cannot read the CPU time of process {pid}");
        let (user, system) = fs::read_to_string(process.join("stat"))
            .ok()
            .and_then(|stat| user_and_system_ticks(&stat))
            .with_context(context)?;
        let mut threads = 0;
        for thread in fs::read_dir(process.join("task")).with_context(context)? {
            // A thread may end while they are listed.
            threads += fs::read_to_string(thread?.path().join("schedstat"))
                .ok()
                .and_then(|text| first_number(&text))
                .unwrap_or(0);
        }
        let ticks = ticks_per_second();
        Ok(Self {
            pid,
            threads: threads as f64 * 1e-9,
            user: user as f64 / ticks,
            system: system as f64 / ticks,
        })
    }

    /// The CPU time since an earlier measurement.
    pub fn since(self, before: Self) -> Value {
        json!({
            "pid": self.pid,
            "seconds": self.threads - before.threads,
            "user": self.user - before.user,
            "system": self.system - before.system,
        })
    }
}

fn first_number(text: &str) -> Option<u64> {
    text.split_whitespace().next()?.parse().ok()
}

/// `utime` and `stime` in ticks, the 14th and 15th field. Counted after the name, which may contain any characters.
fn user_and_system_ticks(stat: &str) -> Option<(u64, u64)> {
    let (_, after_name) = stat.rsplit_once(')')?;
    let mut fields = after_name.split_whitespace().skip(11).map(str::parse);
    Some((fields.next()?.ok()?, fields.next()?.ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn user_and_system_time_are_found_whatever_the_name_is() {
        for name in ["load", "a b", ") R 1 (x"] {
            let stat = format!("7 ({name}) S 1 7 7 0 -1 4194560 10 20 30 40 52 48 1 2 20 0 3 0 99");
            assert_eq!(user_and_system_ticks(&stat), Some((52, 48)), "{name}");
        }
        assert_eq!(user_and_system_ticks("7 (load) S 1 7"), None);
    }

    #[test]
    fn the_first_number_of_schedstat_is_the_cpu_time() {
        assert_eq!(first_number("123456789 5 6\n"), Some(123_456_789));
        assert_eq!(first_number(""), None);
    }

    #[test]
    fn an_existing_process_has_cpu_time_and_others_are_an_error() -> anyhow::Result<()> {
        assert!(CpuTime::by(std::process::id())?.threads > 0.0);
        assert!(CpuTime::by(u32::MAX).is_err());
        Ok(())
    }
}
