//! Appends frames to a file. The file is a complete stream after each write: the new frames overwrite the
//! STOP frame at its end, and a new STOP frame follows them.
//!
//! The file is opened and locked anew for each write. So it can be renamed or deleted at any time, and the two processes
//! of a hot upgrade can share it.

use std::fs::{File, OpenOptions, rename};
use std::io::{self, BufReader, ErrorKind, Seek, SeekFrom};
use std::os::unix::fs::{FileExt, MetadataExt, OpenOptionsExt};
use std::path::Path;

use crate::dnstap::frames::{START_FRAME, STOP_FRAME, not_dnstap, read_number};
use crate::dnstap::message::MAX_OVERHEAD;
use crate::serve::syscalls::{lock_file, wall_clock};

const MAX_FRAME_LENGTH: u32 = u16::MAX as u32 + MAX_OVERHEAD as u32;
const SCAN_BUFFER_SIZE: usize = 1 << 20;

/// Appends all frames, or none. A missing file is created.
pub fn append(path: &Path, frames: &[u8]) -> io::Result<()> {
    let file = open_locked(path)?;
    let Some(end) = end_of_frames(&file)? else {
        set_aside(&file, path)?;
        return append(path, frames);
    };
    let written = file.write_all_at(frames, end);
    let result = written.and_then(|()| file.write_all_at(STOP_FRAME, end + frames.len() as u64));
    if result.is_err() {
        // The STOP frame goes back into the space that it had before, so this works even on a full disk. If
        // it fails anyway, the next write repairs the file.
        let _ = cut_off(&file, end);
    }
    result
}

/// Opens and locks the file. If the file is renamed or deleted during the wait for the lock, opens the path
/// again.
fn open_locked(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    options.read(true).write(true).create(true).mode(0o640);
    loop {
        let file = options.open(path)?;
        if !file.metadata()?.is_file() {
            return Err(not_dnstap());
        }
        lock_file(&file)?;
        if is_at(&file, path)? {
            return Ok(file);
        }
    }
}

/// Whether the path still leads to this file.
fn is_at(file: &File, path: &Path) -> io::Result<bool> {
    let opened = file.metadata()?;
    match path.metadata() {
        Ok(current) => Ok((current.dev(), current.ino()) == (opened.dev(), opened.ino())),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// Renames a damaged file, unless it was rotated while it was read. If `path` is a symbolic link, its target
/// is renamed and the link stays, so that the next file is created on the same disk.
fn set_aside(file: &File, path: &Path) -> io::Result<()> {
    if !is_at(file, path)? {
        return Ok(());
    }
    let real_path = path.canonicalize()?;
    let (seconds, _) = wall_clock();
    let mut kept_path = real_path.as_os_str().to_owned();
    kept_path.push(format!(".damaged-{seconds}"));
    rename(real_path, kept_path)
}

/// The offset of the file's STOP frame. Writes the START frame to a new file, and repairs a file whose
/// last write was interrupted. Returns `None` if the file has other damage, because cutting off the damaged
/// part could delete messages.
fn end_of_frames(file: &File) -> io::Result<Option<u64>> {
    let size = file.metadata()?.len();
    let first_frame_at = START_FRAME.len() as u64;
    let first_bytes = &mut [0; START_FRAME.len()][..size.min(first_frame_at) as usize];
    file.read_exact_at(first_bytes, 0)?;
    if !START_FRAME.starts_with(first_bytes) {
        return Err(not_dnstap());
    }
    if size <= first_frame_at {
        file.write_all_at(START_FRAME, 0)?;
        return Ok(Some(first_frame_at));
    }
    let mut last_bytes = [0; STOP_FRAME.len()];
    let stop_at = size - STOP_FRAME.len() as u64;
    file.read_exact_at(&mut last_bytes, stop_at)?;
    if last_bytes == *STOP_FRAME {
        return Ok(Some(stop_at));
    }
    let end = end_of_whole_frames(file, first_frame_at, size)?;
    if size - end > MAX_FRAME_LENGTH.into() {
        return Ok(None);
    }
    cut_off(file, end)?;
    Ok(Some(end))
}

/// Follows the data frames from the offset `end` on, and returns the end of the last whole one.
fn end_of_whole_frames(file: &File, mut end: u64, size: u64) -> io::Result<u64> {
    let mut reader = BufReader::with_capacity(SCAN_BUFFER_SIZE, file);
    reader.seek(SeekFrom::Start(end))?;
    loop {
        let length = match read_number(&mut reader) {
            Err(error) if error.kind() == ErrorKind::UnexpectedEof => return Ok(end),
            result => result?,
        };
        let frame_end = end + 4 + u64::from(length);
        if !(1..=MAX_FRAME_LENGTH).contains(&length) || frame_end > size {
            return Ok(end);
        }
        reader.seek_relative(length.into())?;
        end = frame_end;
    }
}

/// Ends the stream at this offset.
fn cut_off(file: &File, end: u64) -> io::Result<()> {
    let size = file.metadata()?.len();
    file.set_len(size.min(end + STOP_FRAME.len() as u64))?;
    file.write_all_at(STOP_FRAME, end)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;
    use std::path::PathBuf;
    use std::{fs, thread};

    use super::*;

    const FRAME: &[u8] = b"\0\0\0\x14twenty bytes of data";

    /// An empty folder, which is removed at the end of the test.
    struct Folder(PathBuf);

    impl Folder {
        fn new(name: &str) -> Self {
            let path = std::env::temp_dir().join(format!("dnstap-{name}-{}", std::process::id()));
            fs::create_dir(&path).unwrap();
            Self(path)
        }
    }

    impl Drop for Folder {
        fn drop(&mut self) {
            fs::remove_dir_all(&self.0).unwrap();
        }
    }

    fn stream(frame_count: usize) -> Vec<u8> {
        [
            START_FRAME.to_vec(),
            FRAME.repeat(frame_count),
            STOP_FRAME.to_vec(),
        ]
        .concat()
    }

    fn damaged_stream() -> Vec<u8> {
        [START_FRAME.to_vec(), vec![0; 100], FRAME.repeat(5000)].concat()
    }

    /// The contents of the files in a folder, in the order of their names.
    fn contents(folder: &Folder) -> Vec<Vec<u8>> {
        let entries = fs::read_dir(&folder.0).unwrap();
        let mut paths: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
        paths.sort();
        paths.iter().map(|path| fs::read(path).unwrap()).collect()
    }

    /// How often this process has the file open.
    fn open_count(path: &Path) -> usize {
        let descriptors = fs::read_dir("/proc/self/fd").unwrap().flatten();
        let targets = descriptors.flat_map(|descriptor| descriptor.path().read_link());
        targets.filter(|target| target == path).count()
    }

    #[test]
    fn a_file_that_ends_at_any_byte_is_continued_after_its_last_whole_frame() {
        let folder = Folder::new("torn");
        let path = folder.0.join("log");
        let whole = stream(3);
        for length in 0..=whole.len() {
            fs::write(&path, &whole[..length]).unwrap();
            append(&path, FRAME).unwrap();
            let kept_frames = length.saturating_sub(START_FRAME.len()) / FRAME.len();
            assert_eq!(fs::read(&path).unwrap(), stream(kept_frames + 1), "{length}");
        }
    }

    #[test]
    fn a_file_of_another_kind_is_not_changed() {
        let folder = Folder::new("other");
        let path = folder.0.join("notes");
        fs::write(&path, "notes").unwrap();
        assert_eq!(
            append(&path, FRAME).unwrap_err().raw_os_error(),
            Some(libc::EPROTO)
        );
        assert_eq!(fs::read(&path).unwrap(), b"notes");
    }

    #[test]
    fn a_file_with_damage_before_its_end_is_kept_under_another_name() {
        let folder = Folder::new("damaged");
        let path = folder.0.join("log");
        fs::write(&path, damaged_stream()).unwrap();
        append(&path, FRAME).unwrap();
        assert!(contents(&folder) == [stream(1), damaged_stream()]);
    }

    #[test]
    fn two_writers_set_a_damaged_file_aside_once() {
        let folder = Folder::new("shared");
        let path = folder.0.canonicalize().unwrap().join("log");
        fs::write(&path, damaged_stream()).unwrap();
        let lock = open_locked(&path).unwrap();
        thread::scope(|scope| {
            for _ in 0..2 {
                scope.spawn(|| append(&path, FRAME).unwrap());
            }
            while open_count(&path) < 3 {
                thread::yield_now();
            }
            drop(lock);
        });
        assert!(contents(&folder) == [stream(2), damaged_stream()]);
    }

    #[test]
    fn a_link_to_a_damaged_file_leads_to_the_next_file() {
        let links = Folder::new("links");
        let logs = Folder::new("linked");
        let link = links.0.join("log");
        fs::write(logs.0.join("log"), damaged_stream()).unwrap();
        symlink(logs.0.join("log"), &link).unwrap();
        append(&link, FRAME).unwrap();
        assert!(link.is_symlink());
        assert!(contents(&logs) == [stream(1), damaged_stream()]);
    }
}
