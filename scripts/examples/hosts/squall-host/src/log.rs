use crate::{fs, hash, sync, sync_directory, write, Start};

/// A file of records, each after its length and checksum. It survives torn and zeroed writes. It
/// takes any damage for the end of the file, so a host that uses it must not declare `bit-flip`.
#[derive(Clone, Debug)]
pub struct Log {
    pub file: String,
}

impl Log {
    /// Creates the file or cuts off its damaged tail. Returns the log and its records, and makes
    /// them durable, because a kill may have left them unsynced.
    pub fn open(start: &Start, file: &str) -> (Log, Vec<Vec<u8>>) {
        let content = start.files.get(file).map_or(&[][..], Vec::as_slice);
        let (mut records, mut size) = (Vec::new(), 0);
        while let Some(record) = first_record(&content[size..]) {
            size += HEADER_SIZE + record.len();
            records.push(record.to_vec());
        }
        write(file, &[]);
        if size < content.len() {
            fs::truncate(file, size);
        }
        sync(file);
        sync_directory();
        (Log { file: file.into() }, records)
    }

    /// The record is durable after the next sync of `file`.
    pub fn append(&self, record: &[u8]) {
        write(&self.file, &frame(record));
    }

    /// Replaces all records atomically and durably, which blocks the whole node.
    pub fn replace(&self, records: &[&[u8]]) {
        let new = format!("{}.new", self.file);
        let content: Vec<u8> = records.iter().flat_map(|record| frame(record)).collect();
        // An interrupted replacement may have left this file.
        write(&new, &[]);
        fs::truncate(&new, 0);
        write(&new, &content);
        sync(&new);
        fs::rename(&new, &self.file);
        sync_directory();
    }
}

const HEADER_SIZE: usize = 8;

/// The checksum starts from 1, so that zeros are not an empty record.
fn header(record: &[u8]) -> [u8; HEADER_SIZE] {
    let size = u32::try_from(record.len()).expect("a record is smaller than 4 GiB");
    let sum = hash(1, record);
    (((sum ^ (sum >> 32)) << 32) | u64::from(size)).to_le_bytes()
}

fn frame(record: &[u8]) -> Vec<u8> {
    [&header(record), record].concat()
}

fn first_record(content: &[u8]) -> Option<&[u8]> {
    let size = u32::from_le_bytes(content.get(..4)?.try_into().ok()?);
    let record = content.get(HEADER_SIZE..)?.get(..size as usize)?;
    content.starts_with(&header(record)).then_some(record)
}
