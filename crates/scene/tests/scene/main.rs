//! Integration tests: golden SVGs, properties of random scenes, and consistency with the CSS tokens.

mod generator;
mod golden;
mod properties;
mod tokens;
mod xml;
