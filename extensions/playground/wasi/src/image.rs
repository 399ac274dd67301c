//! Copies of linear memory.

use std::sync::Arc;

use crate::PAGE_BYTES;
use crate::host::Memory;

const PAGE_LEN: usize = PAGE_BYTES as usize;

/// The contents of a linear memory, by page. Much of a Go program's memory is zero or never changes, so a page of
/// zeros is `None`, and an unchanged page is shared with the initial image.
#[derive(Clone, Default)]
pub(crate) struct Image(Vec<Option<Arc<[u8]>>>);

impl Image {
    pub(crate) fn zeroed(page_count: u32) -> Self {
        Self(vec![None; page_count as usize])
    }

    /// Copies the first `page_count` pages of `memory`.
    pub(crate) fn capture(memory: &dyn Memory, page_count: u32, initial: &Self) -> Self {
        let (mut page, zeros) = (vec![0; PAGE_LEN], vec![0; PAGE_LEN]);
        let pages = (0..page_count).map(|index| {
            memory.read(index * PAGE_BYTES, &mut page);
            let original = initial.0.get(index as usize).cloned().flatten();
            if page == original.as_deref().unwrap_or(&zeros) {
                return original;
            }
            Some(page.as_slice().into())
        });
        Self(pages.collect())
    }

    pub(crate) fn page_count(&self) -> u32 {
        self.0.len() as u32
    }

    /// Writes `bytes`, which must lie within the image.
    pub(crate) fn write(&mut self, address: u32, mut bytes: &[u8]) {
        let mut address = address as usize;
        while !bytes.is_empty() {
            let page = self.0[address / PAGE_LEN].get_or_insert_with(|| vec![0; PAGE_LEN].into());
            let offset = address % PAGE_LEN;
            let len = bytes.len().min(PAGE_LEN - offset);
            Arc::make_mut(page)[offset..offset + len].copy_from_slice(&bytes[..len]);
            address += len;
            bytes = &bytes[len..];
        }
    }

    /// Replaces the contents of `memory`, which must be large enough, and zero beyond its first `used_pages`.
    pub(crate) fn copy_to(&self, memory: &mut dyn Memory, used_pages: u32) {
        let zeros = vec![0; PAGE_LEN];
        for index in 0..self.page_count().max(used_pages) {
            match self.0.get(index as usize) {
                Some(Some(page)) => memory.write(index * PAGE_BYTES, page),
                _ if index < used_pages => memory.write(index * PAGE_BYTES, &zeros),
                _ => {}
            }
        }
    }
}
