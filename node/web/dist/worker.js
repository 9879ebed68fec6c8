// The service worker. It shows push messages, also while the page is closed.

/// <reference lib="webworker" />

const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));

worker.addEventListener("push", (event) => {
  const { title, body, path, tag } = event.data.json();
  // A repeated message has the same tag, and replaces the first one silently.
  event.waitUntil(worker.registration.showNotification(title, { body, tag, icon: "icon.svg", data: path }));
});

worker.addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(worker.clients.openWindow(worker.registration.scope + event.notification.data));
});
