// This program panics once for each argument, in a thread of its own unless that is "main".
use std::{io::Write, os::unix::net::UnixStream, thread};

fn reply() {
    let (mut ours, theirs) = UnixStream::pair().unwrap();
    drop(theirs);
    ours.write_all(b"OK").unwrap();
}

fn main() {
    for how in std::env::args().skip(1) {
        match how.as_str() {
            "main" => reply(),
            "broken" => drop(thread::spawn(reply).join()),
            _ => drop(thread::spawn(|| panic!("the election timed out twice")).join()),
        }
    }
}
