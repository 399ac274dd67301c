//! Integration tests: golden SVGs, properties of random scenes, and consistency with the CSS tokens.

mod golden;
mod properties;
mod strategies;
mod tokens;
