//! The JSON that a message, note, command or reply can become, so that a narrator's `body.FIELD` can be checked.
//!
//! Shapes are constants. They add nothing to a program that does not read them, such as the web app.

use std::marker::PhantomData;
use std::sync::Arc;

use crate::NodeId;
use crate::collections::VecSet;

/// The values that serde can write for a type, besides `null`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// An integer.
    Number,
    /// `true` or `false`.
    Boolean,
    /// The id of a node.
    Node,
    /// Any string.
    Text,
    /// This string, which is the name of a variant without fields.
    Word(&'static str),
    /// A list of such items.
    List(&'static Self),
    /// An object with these keys, or a tuple with these positions.
    Fields(&'static [(&'static str, Self)]),
    /// Any of these.
    OneOf(&'static [Self]),
    /// A message or note that has one of these names, or a reply with one of these outcomes.
    Named(&'static [&'static str], &'static Self),
    /// Anything, because the type is not [`Shaped`].
    Unknown,
}

/// The type of a field whose [`Shape`] is known. Usually [derived](derive@crate::Shaped).
pub trait Shaped {
    /// What serde can write for it.
    const SHAPE: Shape;
}

macro_rules! shaped {
    ($shape:expr => $($container:ty),+; $item:ident) => {
        $(impl<$item: Shaped> Shaped for $container { const SHAPE: Shape = $shape; })+
    };
    ($shape:expr => $($scalar:ty),+) => {
        $(impl Shaped for $scalar { const SHAPE: Shape = $shape; })+
    };
}

shaped!(Shape::Number => u8, u16, u32, u64, i32, i64);
shaped!(Shape::Boolean => bool);
shaped!(Shape::Node => NodeId);
shaped!(Shape::Text => char, String, Arc<str>);
shaped!(T::SHAPE => Option<T>, Arc<T>; T);
shaped!(Shape::List(&T::SHAPE) => Vec<T>, VecSet<T>, Arc<[T]>, [T; 2]; T);

impl<A: Shaped, B: Shaped> Shaped for (A, B) {
    const SHAPE: Shape = Shape::Fields(&[("0", A::SHAPE), ("1", B::SHAPE)]);
}

/// Gives the derive macros the shape of any `T`. Its own constant hides that of the trait wherever it exists.
#[doc(hidden)]
pub struct ShapeOf<T>(PhantomData<T>);

impl<T: Shaped> ShapeOf<T> {
    /// The shape of `T`.
    pub const SHAPE: Shape = T::SHAPE;
}

impl<T> Shaped for ShapeOf<T> {
    const SHAPE: Shape = Shape::Unknown;
}
