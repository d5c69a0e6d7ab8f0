// Tells a listener in this process that Alertmanager has called a webhook.
import type { Store } from "../../core/ports/store.ts";
import type { SentAlert } from "../../core/records/alert.ts";
import type { Deps } from "../../dispatch/deps.ts";

type Listener = (delivered: readonly SentAlert[]) => void;

/** Only the replica that runs the watches has a listener. Its next poll finds what another replica received. */
const listeners = new WeakMap<Store, Listener>();

export function onDelivery({ store }: Deps, listener: Listener): void {
  listeners.set(store, listener);
}

export function announceDelivery({ store }: Deps, delivered: readonly SentAlert[]): void {
  listeners.get(store)?.(delivered);
}
