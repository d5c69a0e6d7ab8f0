// The ports that actions may need, by name.

import type { PriceList } from "../config/prices.ts";
import type { BreakGlasses } from "./break-glass.ts";
import type { Campaigns } from "../../features/access-reviews/model/port.ts";
import type { Canaries } from "../../features/canary/model/port.ts";
import type { Checks } from "./checks.ts";
import type { Clock } from "./clock.ts";
import type { Clusters } from "./clusters.ts";
import type { Datasets } from "../../features/quality/model/port.ts";
import type { Delegations } from "./delegations.ts";
import type { Drills } from "../../features/incidents/model/drills-port.ts";
import type { FollowUps } from "../../features/incidents/model/follow-ups-port.ts";
import type { Freezes } from "./freezes.ts";
import type { Grants } from "./grants.ts";
import type { Health } from "./health.ts";
import type { Identity } from "./identity.ts";
import type { IncidentReports } from "../../features/incidents/model/reports-port.ts";
import type { Incidents } from "./incidents.ts";
import type { Manifests } from "./manifests.ts";
import type { OnCall } from "./on-call.ts";
import type { PastChanges } from "./past-changes.ts";
import type { People } from "./people.ts";
import type { PolicyFile } from "./policy-file.ts";
import type { Procedures } from "./procedures.ts";
import type { AuditView, Catalogue, PolicyView, Requests } from "./requests.ts";
import type { Systems } from "./systems.ts";

export interface Ports {
  readonly clock: Clock;
  readonly clusters: Clusters;
  readonly checks: Checks;
  readonly datasets: Datasets;
  readonly manifests: Manifests;
  readonly people: People;
  readonly onCall: OnCall;
  readonly delegations: Delegations;
  readonly requests: Requests;
  readonly pastChanges: PastChanges;
  readonly freezes: Freezes;
  readonly campaigns: Campaigns;
  readonly breakGlass: BreakGlasses;
  readonly policy: PolicyView;
  readonly policyFile: PolicyFile;
  readonly audit: AuditView;
  readonly catalogue: Catalogue;
  readonly grants: Grants;
  readonly identity: Identity;
  readonly health: Health;
  readonly systems: Systems;
  readonly prices: PriceList;
  readonly procedures: Procedures;
  readonly followUps: FollowUps;
  readonly canaries: Canaries;
  readonly drills: Drills;
  readonly incidentReports: IncidentReports;
  readonly incidents: Incidents;
}
