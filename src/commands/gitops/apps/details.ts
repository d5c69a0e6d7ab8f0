// Reads the details of one app that `apps` and `owner` both show.

import type { Person } from "../../../core/person.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { syncsByItself } from "../../../kubernetes/gitops/app.ts";
import { confirmDestinations } from "../../../kubernetes/live/destinations.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { readSourceText } from "../../../kubernetes/live/owners.ts";
import { asSuspend, firstToSuspend } from "../../../kubernetes/live/suspension.ts";
import type { AppDetails } from "./render.ts";
import { withSuspensionShown } from "./suspension.ts";

export type ReadContext = Pick<Ports, "clusters" | "pastChanges"> & { readonly person: Person };

export async function readDetails({ clusters, pastChanges, person }: ReadContext, app: Live): Promise<AppDetails> {
  const [source, held, toSuspend, destinations] = await Promise.all([
    readSourceText(clusters, app),
    pastChanges.held(),
    syncsByItself(app.object) ? firstToSuspend(asSuspend(clusters, person), app) : null,
    confirmDestinations(clusters, app.ref.cluster, [app.object]),
  ]);
  return { app: withSuspensionShown(app, held), source, toSuspend, destinations };
}
