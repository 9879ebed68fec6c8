//! Converts the institution's logo, colour, links and languages between the API and the rules.

use carrel_domain::appearance::Appearance;
use carrel_proto::v1;

use crate::convert::invalid::Invalid;
use crate::convert::settings::{each, optional, text, written};

pub(super) fn read(appearance: &v1::Appearance) -> Result<Appearance, Invalid> {
    Ok(Appearance {
        logo: (!appearance.logo.is_empty()).then(|| appearance.logo.as_str().into()),
        colour: optional("appearance.colour", &appearance.colour)?,
        imprint_url: optional("appearance.imprint_url", &appearance.imprint_url)?,
        privacy_url: optional("appearance.privacy_url", &appearance.privacy_url)?,
        accessibility_url: optional("appearance.accessibility_url", &appearance.accessibility_url)?,
        house_rules_url: optional("appearance.house_rules_url", &appearance.house_rules_url)?,
        languages: each("appearance.languages", &appearance.languages, |field, code| text(field, code))?,
    })
}

/// Returns `None` if the library has set nothing.
pub(super) fn write(appearance: &Appearance) -> Option<v1::Appearance> {
    (*appearance != Appearance::default()).then(|| v1::Appearance {
        logo: written(appearance.logo.as_ref()),
        colour: written(appearance.colour.as_ref()),
        imprint_url: written(appearance.imprint_url.as_ref()),
        privacy_url: written(appearance.privacy_url.as_ref()),
        accessibility_url: written(appearance.accessibility_url.as_ref()),
        house_rules_url: written(appearance.house_rules_url.as_ref()),
        languages: appearance.languages.iter().map(ToString::to_string).collect(),
    })
}
