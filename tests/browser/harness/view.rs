//! Device emulation settings: viewport, theme, language and input type.

/// The system's preferred colour scheme.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Theme {
    Light,
    Dark,
}

/// The browser's preferred language.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Language {
    English,
    /// Simplified Chinese.
    Chinese,
}

/// An emulated device and its user preferences.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct View {
    /// Viewport width, in CSS pixels.
    pub(crate) width: u32,
    /// Viewport height, in CSS pixels.
    pub(crate) height: u32,
    /// Device pixel ratio.
    pub(crate) scale: u32,
    pub(crate) theme: Theme,
    pub(crate) language: Language,
    /// Whether to emulate a mobile device with a touch screen.
    pub(crate) touch: bool,
    /// Whether `prefers-reduced-motion` is set.
    pub(crate) reduced_motion: bool,
    /// Whether the page's canvases are rasterised, which a test needs to read their pixels or to take a screenshot.
    /// It applies when the page is opened.
    pub(crate) has_pixels: bool,
}

impl View {
    /// A desktop browser with a mouse.
    pub(crate) const DESKTOP: Self = Self {
        width: 1280,
        height: 800,
        scale: 1,
        theme: Theme::Light,
        language: Language::English,
        touch: false,
        reduced_motion: false,
        has_pixels: false,
    };

    /// A desktop browser whose pixels can be read.
    pub(crate) const WITH_PIXELS: Self = Self { has_pixels: true, ..Self::DESKTOP };

    /// A tall desktop browser.
    pub(crate) const TALL: Self = Self { height: 900, ..Self::DESKTOP };

    /// A phone in portrait orientation. The browser's bars leave the page 664 of its 844 pixels.
    pub(crate) const PHONE: Self = Self { width: 390, height: 664, scale: 2, touch: true, ..Self::DESKTOP };
}

impl Theme {
    pub(crate) const ALL: [Self; 2] = [Self::Light, Self::Dark];

    /// Returns the `prefers-color-scheme` value.
    pub(crate) fn css_value(self) -> &'static str {
        match self {
            Self::Light => "light",
            Self::Dark => "dark",
        }
    }
}

impl Language {
    pub(crate) const ALL: [Self; 2] = [Self::English, Self::Chinese];

    /// Returns the two-letter language code.
    pub(crate) fn tag(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::Chinese => "zh",
        }
    }

    /// Returns the `Accept-Language` value.
    pub(crate) fn accept_language(self) -> &'static str {
        match self {
            Self::English => "en-US,en",
            Self::Chinese => "zh-CN,zh",
        }
    }
}
