// Reads the details of one app that `apps` and `owner` both show.

import type { Person } from "../../../core/person.ts";
import type { Cluster } from "../../../core/ports/clusters.ts";
import type { Ports } from "../../../core/ports/index.ts";
import { syncsByItself } from "../../../kubernetes/gitops/app.ts";
import type { Live } from "../../../kubernetes/live/live.ts";
import { readSourceText } from "../../../kubernetes/live/owners.ts";
import { asSuspend, firstToSuspend } from "../../../kubernetes/live/suspension.ts";
import type { AppDetails } from "./render.ts";
import { withSuspensionShown } from "./suspension.ts";

export type ReadContext = Pick<Ports, "clusters" | "pastChanges"> & {
  readonly cluster: Cluster;
  readonly person: Person;
};

export async function readDetails(
  { clusters, pastChanges, cluster, person }: ReadContext,
  app: Live,
): Promise<AppDetails> {
  const [source, held, toSuspend] = await Promise.all([
    readSourceText(cluster, app),
    pastChanges.held(),
    syncsByItself(app.object) ? firstToSuspend(asSuspend(clusters, person, cluster), app) : null,
  ]);
  return { app: withSuspensionShown(app, held), source, toSuspend };
}
