// This browser's subscription to web push. Browsers offer it only with TLS.

export const hasPush = "serviceWorker" in navigator && "PushManager" in window;

export const subscription = async () =>
  hasPush ? (await navigator.serviceWorker.getRegistration())?.pushManager.getSubscription() : undefined;

/** Ends the subscription. The library forgets it when the push service says that it is gone. */
export const unsubscribe = async () => (await subscription())?.unsubscribe();
