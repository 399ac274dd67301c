//! The host's access to a program's memory.

use super::{Failure, errno};
use crate::{BYTES_PER_FUEL, EngineError};

/// The limit on the buffers or subscriptions in one call, like POSIX's `IOV_MAX`.
const MAX_RECORDS: u32 = 1024;

/// An engine's linear memory. Callers keep every access within the reserved pages.
pub(crate) trait Memory {
    fn read(&self, address: u32, buffer: &mut [u8]);

    fn write(&mut self, address: u32, bytes: &[u8]);

    /// Grows the memory if it has fewer than `page_count` pages.
    fn reserve(&mut self, page_count: u32) -> Result<(), EngineError>;
}

/// A memory during one call. It checks the program's pointers, and counts the cost of following them.
pub(super) struct Guest<'a> {
    pub(super) memory: &'a mut dyn Memory,
    pub(super) size_bytes: u32,
    pub(super) fuel: u32,
}

impl Guest<'_> {
    /// Checks a range, and charges for accessing it.
    pub(super) fn check(&mut self, address: u32, len: u32) -> Result<(), Failure> {
        address.checked_add(len).filter(|&end| end <= self.size_bytes).ok_or(errno::FAULT)?;
        self.fuel = self.fuel.saturating_add(8 + len / BYTES_PER_FUEL);
        Ok(())
    }

    pub(super) fn read(&mut self, address: u32, len: u32) -> Result<Vec<u8>, Failure> {
        self.check(address, len)?;
        let mut bytes = vec![0; len as usize];
        self.memory.read(address, &mut bytes);
        Ok(bytes)
    }

    /// Reads an array of `count` records of `N` bytes.
    pub(super) fn read_records<const N: usize>(
        &mut self,
        address: u32,
        count: u32,
    ) -> Result<Vec<[u8; N]>, Failure> {
        if count > MAX_RECORDS {
            return Err(errno::INVAL);
        }
        Ok(self.read(address, count * N as u32)?.as_chunks().0.to_vec())
    }

    /// Reads an array of `iovec`s, and returns the address and length of each.
    pub(super) fn read_buffers(&mut self, address: u32, count: u32) -> Result<Vec<(u32, u32)>, Failure> {
        let records = self.read_records::<8>(address, count)?;
        Ok(records.iter().map(|it| (integer(&it[..4]) as u32, integer(&it[4..]) as u32)).collect())
    }

    pub(super) fn write(&mut self, address: u32, bytes: &[u8]) -> Result<(), Failure> {
        self.check(address, bytes.len() as u32)?;
        self.memory.write(address, bytes);
        Ok(())
    }

    pub(super) fn write_u32(&mut self, address: u32, value: u32) -> Result<(), Failure> {
        self.write(address, &value.to_le_bytes())
    }
}

/// Decodes a little-endian integer of up to 8 bytes.
pub(super) fn integer(bytes: &[u8]) -> u64 {
    bytes.iter().rev().fold(0, |value, &byte| value << 8 | u64::from(byte))
}
