//! Code that is downloaded when it is first needed.

use std::pin::Pin;
use std::sync::OnceLock;

use faultscope_catalogue::ChunkLoadError;

/// A boxed future that need not be `Send`.
pub(crate) type LocalBoxFuture<T> = Pin<Box<dyn Future<Output = T>>>;

/// What a chunk exports, which is usually a function that renders it. Keep this in a `static`.
pub(crate) struct LazyCode<T> {
    fetch: fn() -> LocalBoxFuture<Result<T, ChunkLoadError>>,
    loaded: OnceLock<T>,
}

impl<T: Copy> LazyCode<T> {
    /// Creates the handle. `fetch` calls a function that is marked `wasm_split`.
    pub(crate) const fn new(fetch: fn() -> LocalBoxFuture<Result<T, ChunkLoadError>>) -> Self {
        Self { fetch, loaded: OnceLock::new() }
    }

    /// Returns the export, if the chunk has loaded.
    pub(crate) fn get(&self) -> Option<T> {
        self.loaded.get().copied()
    }
}

/// A [`LazyCode`] of any type.
pub(crate) trait Load {
    /// Returns whether the chunk has loaded.
    fn is_loaded(&self) -> bool;

    /// Loads the chunk, unless that has been done. If the download fails, the call can be repeated.
    fn load(&'static self) -> LocalBoxFuture<Result<(), ChunkLoadError>>;
}

impl<T: Copy> Load for LazyCode<T> {
    fn is_loaded(&self) -> bool {
        self.get().is_some()
    }

    fn load(&'static self) -> LocalBoxFuture<Result<(), ChunkLoadError>> {
        Box::pin(async move {
            if !self.is_loaded() {
                let export = (self.fetch)().await?;
                self.loaded.get_or_init(|| export);
            }
            Ok(())
        })
    }
}

impl PartialEq for dyn Load {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::addr_eq(self, other)
    }
}
