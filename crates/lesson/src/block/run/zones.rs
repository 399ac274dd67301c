//! Makes a block's zones follow its servers' names.
//!
//! `set zones 2` alone divides the servers evenly. With `names eu-1, eu-2, eu-3, us-1`, the author means zones of three
//! and one. Several ways to find the zone in a name are tried, and the first that gives the stated number of zones is
//! used.

use faultscope_lab::config_builder::ResolvedSpec;
use faultscope_lab::schema::{engine, number_lists};

use super::{Builder, listed_servers};
use crate::block::error::BlockError;
use crate::strings;

/// The key of the setting in which a lab may take each server's one-based zone.
const ZONE_OF_KEY: &str = "zone_of";
const SEPARATORS: [char; 4] = [' ', '-', '_', '.'];
/// The ways to find a zone in a name: `eu` in `eu-west-1`, `eu-west` in the same, and `eu` in `eu1`.
const PREFIXES: [fn(&str) -> &str; 3] = [
    |name| name.split_once(SEPARATORS).map_or(name, |(start, _)| start),
    |name| name.rsplit_once(SEPARATORS).map_or(name, |(start, _)| start),
    |name| name.trim_end_matches(|ch: char| ch.is_ascii_digit()),
];

/// Returns the one-based zone of each server, given the prefixes of their names. Zones are numbered in order of appearance.
fn number_zones<'a>(prefixes: impl Iterator<Item = &'a str>) -> Vec<usize> {
    let mut seen = Vec::new();
    let mut zones = Vec::new();
    for prefix in prefixes {
        if let Some(index) = seen.iter().position(|it| *it == prefix) {
            zones.push(index + 1);
        } else {
            seen.push(prefix);
            zones.push(seen.len());
        }
    }
    zones
}

impl Builder<'_> {
    /// Gives servers whose names start alike one zone. Names that form no groups leave the even division.
    pub(super) fn fit_zones_to_names(&mut self) -> Result<(), BlockError> {
        let Some((line, names)) = self.line_of(engine::ZONES.key).zip(self.block.line("names")) else {
            return Ok(());
        };
        let ResolvedSpec { variant, schema, settings, config, .. } = self.resolve()?;
        let wanted = usize::from(settings.read(engine::ZONES));
        if wanted < 2 {
            return Ok(());
        }
        let servers = listed_servers(variant, &settings);
        let mut result = Ok(());
        for prefix in PREFIXES {
            let zones = number_zones(names.items().take(servers.len()).map(prefix));
            let zone_count = zones.iter().copied().max().unwrap_or(0);
            // The names form no groups if they all start alike, or all differently.
            if !(2..zones.len()).contains(&zone_count) {
                continue;
            }
            if zone_count != wanted {
                result = Err(line.refusal(strings::BLOCK_ZONE_COUNT, &zone_count.to_string()));
                continue;
            }
            // The even division may already be right. The simulator numbers zones from 0.
            let even = config.nodes.iter().filter(|it| servers.contains(&it.id));
            if even.zip(&zones).all(|(node, zone)| u64::from(node.zone) + 1 == *zone as u64) {
                return Ok(());
            }
            let lists: Vec<Vec<u64>> = zones.iter().map(|zone| vec![*zone as u64]).collect();
            let setting = schema.iter().find(|it| it.key == ZONE_OF_KEY);
            let value = setting.and_then(|it| it.parse(&number_lists::encode(&lists)));
            self.set(ZONE_OF_KEY, value.ok_or_else(|| line.refusal(strings::BLOCK_EVEN_ZONES, ""))?, line);
            self.spec.settings.retain(|(key, _)| key != engine::ZONES.key);
            return Ok(());
        }
        result
    }
}
