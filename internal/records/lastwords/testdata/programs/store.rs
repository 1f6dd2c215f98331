// This program panics in a thread, and lives on.
fn term(terms: &[u64], index: usize) -> u64 {
    terms[index]
}

fn commit(index: u32) {
    assert_eq!(index, 0, "the commit index went back");
}

fn main() {
    let id = std::process::id();
    let work = move || match std::env::args().nth(1).unwrap().as_str() {
        "index" => drop(term(&[1], id as usize)),
        _ => commit(id),
    };
    let _ = std::thread::spawn(work).join();
    println!("still serving");
}
