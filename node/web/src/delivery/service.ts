// The calls for mail and web push.

import { DeliveryService } from "../gen/carrel/v1/delivery_pb";
import { clientOf } from "../rpc/clients";
import { language } from "../words";

export const delivery = clientOf(DeliveryService);

/** Makes the language of the page that of the user's notices. During an upgrade this fails, and they stay English. */
export const shareLanguage = () => delivery.setLanguage({ language: language() }).catch(() => undefined);
