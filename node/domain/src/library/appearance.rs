//! The institution's logo, colour, links and languages, as the page shows them.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::text::{ExternalKey, Slug};

/// Languages of the page and of mails.
pub const LANGUAGES: [&str; 4] = ["en", "de", "fr", "zh"];
/// Longest logo: an image of 32 KiB in Base64. Each revision of the settings has a copy.
const LOGO_BYTES_MAX: usize = 44_000;
const LOGO_TYPES: [&str; 4] = ["png", "jpeg", "webp", "svg+xml"];
/// Highest relative luminance at which text has a contrast of 4.5 (WCAG) to all light backgrounds of the page.
const LUMINANCE_MAX: f64 = 0.135;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Appearance {
    /// An image as a `data:` URL.
    pub logo: Option<Arc<str>>,
    /// Colour of buttons and links, such as "#1d5c53".
    pub colour: Option<ExternalKey>,
    pub imprint_url: Option<ExternalKey>,
    pub privacy_url: Option<ExternalKey>,
    pub accessibility_url: Option<ExternalKey>,
    pub house_rules_url: Option<ExternalKey>,
    /// Languages that the page offers. The first one is the default. Empty means all.
    pub languages: Vec<Slug>,
}

impl Appearance {
    fn links(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let links = [
            ("imprint_url", &self.imprint_url),
            ("privacy_url", &self.privacy_url),
            ("accessibility_url", &self.accessibility_url),
            ("house_rules_url", &self.house_rules_url),
        ];
        links.into_iter().filter_map(|(field, url)| Some((field, url.as_ref()?.as_str())))
    }

    /// Returns each wrong field with its problem.
    pub(crate) fn faults(&self) -> Vec<(&'static str, &'static str)> {
        let wrong = self.links().filter(|(_, url)| !url.starts_with("https://") && !url.starts_with("http://"));
        let mut faults: Vec<_> = wrong.map(|(field, _)| (field, "it must begin with https://")).collect();
        if self.logo.as_deref().is_some_and(|logo| !is_image(logo)) {
            faults.push(("logo", "it must be a PNG, JPEG, WebP or SVG image of at most 32 KiB"));
        }
        match self.colour.as_ref().map(|colour| luminance(colour.as_str())) {
            Some(None) => faults.push(("colour", "it must look like #1d5c53")),
            Some(Some(LUMINANCE_MAX..)) => faults.push(("colour", "it is too light for text: choose a darker shade")),
            _ => {}
        }
        let known = LANGUAGES.iter().filter(|code| self.languages.iter().any(|language| language.as_str() == **code));
        if known.count() != self.languages.len() {
            faults.push(("languages", "the languages are en, de, fr and zh, each at most once"));
        }
        faults
    }

    /// Returns the values by field, for people who compare two revisions.
    pub(crate) fn values(&self) -> Vec<(&'static str, String)> {
        let checksum = |logo: &str| logo.bytes().fold(0u32, |sum, byte| sum.wrapping_mul(31).wrapping_add(byte.into()));
        let mut values: Vec<_> = self.links().map(|(field, url)| (field, url.to_owned())).collect();
        values.extend(self.logo.as_deref().map(|logo| ("logo", format!("image {:08x}", checksum(logo)))));
        values.extend(self.colour.as_ref().map(|colour| ("colour", colour.to_string())));
        values.push(("languages", self.languages.join(", ")));
        values
    }
}

fn is_image(url: &str) -> bool {
    let parts = url.strip_prefix("data:image/").and_then(|rest| rest.split_once(";base64,"));
    let is_base64 = |data: &str| data.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"+/=".contains(&byte));
    url.len() <= LOGO_BYTES_MAX && parts.is_some_and(|(kind, data)| LOGO_TYPES.contains(&kind) && is_base64(data))
}

/// Returns the relative luminance of a colour, from 0 to 1.
fn luminance(colour: &str) -> Option<f64> {
    let digits = colour.strip_prefix('#').filter(|digits| digits.len() == 6 && !digits.starts_with('+'))?;
    let linear = |channel: u8| ((f64::from(channel) / 255.0 + 0.055) / 1.055).powf(2.4);
    let [_, red, green, blue] = u32::from_str_radix(digits, 16).ok()?.to_be_bytes().map(linear);
    Some(0.2126 * red + 0.7152 * green + 0.0722 * blue)
}
