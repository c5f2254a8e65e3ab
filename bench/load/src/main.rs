//! A load generator for DNS servers on the same machine: queries at full or limited rate, an echo server as
//! baseline, and floods.
//!
//! Each command ends by itself and prints its results as a line of JSON; `--help` describes the fields.

mod addresses;
mod blast;
mod channel;
mod cpu;
mod echo;
mod flood;
mod outgoing;
mod pace;
mod questions;
mod response;
mod syscalls;
mod tally;
mod window;
mod xdp;

use std::process::ExitCode;

use clap::{Parser, Subcommand};

#[derive(Parser)]
#[command(version, about)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    Blast(blast::Blast),
    Echo(echo::Echo),
    /// Test how a server of your own copes with floods
    #[command(subcommand)]
    Flood(flood::Flood),
}

fn main() -> ExitCode {
    let result = match Arguments::parse().command {
        Command::Blast(blast) => blast.run(),
        Command::Echo(echo) => echo.run(),
        Command::Flood(flood) => flood.run(),
    };
    match result {
        Ok(report) => println!("{report}"),
        Err(error) => {
            eprintln!("load: {error:#}");
            return ExitCode::FAILURE;
        }
    }
    ExitCode::SUCCESS
}
