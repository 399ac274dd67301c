//! How a skill discards a situation that gives no question.

/// The reason why a situation gives no question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rejection {
    /// The situation is trivial, ambiguous or too large. Another one is drawn.
    Unsuitable,
    /// The skill used an invalid setting or action.
    Invalid(String),
}

/// Rejects the situation unless `is_suitable`.
///
/// # Errors
/// Returns [`Rejection::Unsuitable`] if it is `false`.
pub fn require(is_suitable: bool) -> Result<(), Rejection> {
    is_suitable.then_some(()).or_reject()
}

/// Rejects a situation that lacks something.
pub trait OrReject<T> {
    /// Returns the value.
    ///
    /// # Errors
    /// Returns [`Rejection::Unsuitable`] if there is none.
    fn or_reject(self) -> Result<T, Rejection>;
}

impl<T> OrReject<T> for Option<T> {
    fn or_reject(self) -> Result<T, Rejection> {
        self.ok_or(Rejection::Unsuitable)
    }
}
