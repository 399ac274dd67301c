//! The checker of the `echo` workload.

/// Returns whether the `echo` field of a reply, if it has one, is the payload of the request.
pub fn is_echoed<T: PartialEq + ?Sized>(payload: &T, echo: Option<&T>) -> bool {
    echo == Some(payload)
}
