// The port through which verbs read and end temporary access.

import type { RequestId } from "../../../core/ids.ts";
import type { ClusterNames } from "../../../core/kube/access.ts";
import type { Person, PersonRef } from "../../../core/person.ts";
import type { AccessTargets } from "../../../core/ports/access-targets.ts";
import type { GrantFilter } from "../../../core/ports/store.ts";
import type { AccessConfig, ExpiringItem, Grant, GrantEndCause, RoleConfig } from "../../../core/records/access.ts";
import type { Request } from "../../../core/records/request.ts";
import type { Refusal } from "../../../core/refusal.ts";
import type { Enforced } from "./enforced.ts";

export interface Grants {
  readonly catalogue: AccessConfig;
  /** The access targets other than Kubernetes. */
  readonly targets: AccessTargets;
  get(id: RequestId): Promise<Grant | null>;
  list(filter: GrantFilter): Promise<readonly Grant[]>;
  /** Returns the person's names in the cluster, or null if they have not signed in. */
  clusterNamesOf(person: Person, cluster: string): ClusterNames | null;
  /** Reads with the bot's own rights what the cluster refuses there. A null namespace is the whole cluster. */
  enforcement(cluster: string, namespace: string | null): Promise<Enforced>;
  /** The group in which the bot opens the shells of a recorded role, or null if it acts as nobody in that cluster. */
  recordedGroup(cluster: string, role: string): string | null;
  /** Asks with the bot's own rights why the cluster could not serve this grant of a recorded role. */
  checkRecorded(cluster: string, wish: RecordedWish): Promise<Refusal | null>;
  /** Whether people can sign in at all. */
  readonly hasSignIn: boolean;
  /** For a user in `access.clusterUsers`, lists everybody but the holder who maps to it or has signed in as it. */
  othersWithUser(
    holder: Person,
    bound: { readonly cluster: string; readonly user: string },
  ): Promise<readonly PersonRef[] | Refusal>;
  /**
   * Ends the grant at once. It is `ended` only if it was read back as gone. Otherwise it is `ending`, the removal
   * continues in the background, and its end is reported. Refuses with `not-yours`, and with `grant-over` the second
   * time.
   */
  end(id: RequestId, by: Person, options: EndGrantOptions): Promise<Grant | Refusal>;
  /**
   * Shortens the requested time, which makes a new version that needs new votes. It never extends, and never applies
   * after approval.
   */
  shorten(id: RequestId, by: Person, lengthMs: number): Promise<Request | Refusal>;
  /** Everything that ends or begins by itself, soonest first. */
  temporary(): Promise<readonly ExpiringItem[]>;
}

export interface RecordedWish {
  readonly role: RoleConfig;
  readonly namespace: string;
  /** The holder's. */
  readonly names: ClusterNames;
}

export interface EndGrantOptions {
  readonly how: Extract<GrantEndCause, "revoked" | "done">;
  readonly reason: string | null;
}

declare module "../../../core/ports/index.ts" {
  interface Ports {
    readonly grants: Grants;
  }
}
