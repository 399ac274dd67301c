//! The input of the history dialog.

use faultscope_controller::intent::ErasedValue;
use web_sys::File;

use crate::prelude::*;

/// Where the history to check comes from.
pub(crate) enum HistorySource {
    /// A chosen or dropped file.
    File(File),
    /// A run, and the id of the property that supplies its history.
    Run(SessionHandle, &'static str),
}

impl From<HistorySource> for ErasedValue {
    fn from(source: HistorySource) -> Self {
        Self(Rc::new(source))
    }
}
