// Defines a running bot, and the options that start one.

import type { HandedOver } from "../changes/grants/hand-over.ts";
import type { ConfigErrors } from "../config/problem.ts";
import type { Config } from "../core/config/config.ts";
import type { RequestId } from "../core/ids.ts";
import type { ClusterNames } from "../core/kube/access.ts";
import type { Person } from "../core/person.ts";
import type { AccessTargets } from "../core/ports/access-targets.ts";
import type { OpenBroker } from "../core/ports/broker.ts";
import type { Clock } from "../core/ports/clock.ts";
import type { QueueState } from "../core/ports/jobs.ts";
import type { Log } from "../core/ports/log.ts";
import type { People } from "../core/ports/people.ts";
import type { Refusal } from "../core/refusal.ts";
import type { Pace } from "../integrations/slack/outbox/pace.ts";
import type { OpenProviders, Secrets } from "./base.ts";

export interface BotOptions {
  readonly config: Config;
  /** Reads the configuration file again; without it the policy that was handed in is all that the file offers. */
  readonly reread?: () => Config | ConfigErrors;
  readonly secrets: Secrets;
  readonly log: Log;
  readonly clock?: Clock;
  /** Put over the accepted configuration; for tests of what a file could only say with more around it. */
  readonly over?: (accepted: Config) => Config;
  /** In place of what the configuration calls a linked person in a cluster; for tests. */
  readonly clusterNamesOf?: (person: Person, cluster: string) => ClusterNames | null;
  /** In place of the systems beside Kubernetes that the configuration names; for tests. */
  readonly accessTargets?: AccessTargets;
  /** In place of the NATS servers that the configuration names; for the demo and tests. */
  readonly openBroker?: OpenBroker;
  /** What is known of people beyond Slack's directory, put around it. */
  readonly knownOf?: (directory: People) => People;
  /** In place of the providers that the configuration names; for tests. */
  readonly openProviders?: OpenProviders;
  /** In place of Slack's documented pace; to measure what the bot does where Slack does not hold it up. */
  readonly pace?: Pace;
}

export interface Bot {
  /** Where it listens for Slack in HTTP mode, and for sign-in pages in both; null where it does neither. */
  readonly port: number | null;
  /** Where health, readiness and metrics are told; null where the port was taken. */
  readonly operationsPort: number | null;
  /** Every path that it answers on either port. `:id` stands for any one part. */
  readonly paths: readonly string[];
  /** Resolves with Slack's reason when the connection ended for good. */
  readonly ended: Promise<string>;
  /** The kubeconfig of a token grant, for its holder, once. Whoever calls it has asked for the holder's sign-in before. */
  handOverKubeconfig(grant: RequestId, toUserId: string): Promise<HandedOver | Refusal>;
  /** Whether the queue of jobs does its work; without it due jobs are found in the store. */
  queue(): QueueState;
  /** Looks at the configuration file again: another policy is told of, and waits to be countersigned. */
  reload(): Promise<void>;
  /** Takes nothing more in, finishes or hands over what is under way, signs the log, and closes. Safe to call twice. */
  stop(): Promise<void>;
  /**
   * The same for a replica among others: it says that it is not ready, and still takes what arrives until whoever sends it has
   * noticed.
   */
  leave(): Promise<void>;
}
