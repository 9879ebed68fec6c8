// The settings that are public.

import { SettingsService } from "../gen/carrel/v1/settings_pb";
import { noteInstitution } from "../institution";
import { clientOf } from "../rpc/clients";

const settings = clientOf(SettingsService);

export async function publicSettings() {
  const found = await settings.getPublicSettings({});
  noteInstitution(found);
  return found;
}
