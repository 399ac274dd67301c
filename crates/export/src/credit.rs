//! The line below an exported picture, which gives its title and the address of its lab or lesson.

use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_lesson::Player;
use faultscope_scene::{ColorToken, HitTarget, Identity, Layer, Point, Scene, Style, TextStyle};

/// The height of the line, in pixels.
pub(super) const CREDIT_HEIGHT: f64 = 24.0;
/// The space around and between its two texts, in pixels.
const MARGIN: f64 = 16.0;
const FONT: TextStyle = TextStyle::sans(12.0);
const PRODUCT_NAME: &str = "Faultscope";

/// What an export shows, and where it comes from.
pub(super) struct Credit {
    pub(super) title: String,
    /// The URL of the lab or lesson, which is short enough to type.
    pub(super) url: Option<String>,
}

impl Credit {
    pub(super) fn of_run(session: &Session, site_url: Option<&str>, lang: Lang) -> Self {
        let (lab, variant) = (session.lab(), session.variant().info());
        let (topic, name) = (lab.title.get(lang), variant.title.get(lang));
        Self {
            title: if topic.contains(name) { topic.to_owned() } else { format!("{topic} · {name}") },
            url: site_url.map(|site| format!("{site}#{}:{}", lab.id, variant.id)),
        }
    }

    /// Names the lesson that `player` is about to start. A lesson that the site does not have links to its lab.
    pub(super) fn of_lesson(lab: &Lab, player: &Player, site_url: Option<&str>, lang: Lang) -> Self {
        let title = player.narration(lang);
        let published = lab.lesson(&player.lesson().id).filter(|source| source.title.get(lang) == title);
        let query = published.map(|source| format!("?lesson={}", source.id)).unwrap_or_default();
        Self { title, url: site_url.map(|site| format!("{site}{query}#{}", lab.id)) }
    }

    /// Adds the line below a scene. The product's name replaces an address that would leave the title too little room.
    pub(super) fn draw(&self, scene: &mut Scene) {
        let address = self.url.as_deref().map(|url| url.trim_start_matches("https://"));
        let origin = address.filter(|it| FONT.width_of(it) <= 0.7 * scene.width).unwrap_or(PRODUCT_NAME);
        let lines = FONT.bold().wrap(&self.title, scene.width - FONT.width_of(origin) - 4.0 * MARGIN);
        let title = match &lines[..] {
            [first, _, ..] => format!("{}…", first.trim_end_matches([' ', '·'])),
            _ => self.title.clone(),
        };
        let (right, baseline) = (scene.width - MARGIN, scene.height + 15.0);
        scene.height += CREDIT_HEIGHT;
        scene
            .pen(Layer::Labels, HitTarget::None)
            .identify(Identity::EXACT)
            .text(Point::new(MARGIN, baseline), title, FONT.bold(), Style::fill(ColorToken::InkSoft))
            .text(
                Point::new(right, baseline),
                origin.to_owned(),
                FONT.end(),
                Style::fill(ColorToken::InkSoft),
            );
    }
}
