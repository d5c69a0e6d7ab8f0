// The dependencies of the sign-in flow, supplied at start-up.

import type { HandedOver } from "../../changes/grants/hand-over.ts";
import type { IdentityConfig } from "../../core/config/config.ts";
import type { Download } from "../../core/http/route.ts";
import type { RandomBytes, RequestId } from "../../core/ids.ts";
import type { GroupConfig } from "../../core/policy/policy.ts";
import type { Clock } from "../../core/ports/clock.ts";
import type { IdentityProvider } from "../../core/ports/identity-provider.ts";
import type { Log } from "../../core/ports/log.ts";
import type { People } from "../../core/ports/people.ts";
import type { Store } from "../../core/ports/store.ts";
import type { Reply, VoteInput } from "../../core/ports/surface.ts";
import type { WatchableRecording } from "../../core/records/recording.ts";
import type { StepUpProof } from "../../core/records/request.ts";
import type { Refusal } from "../../core/refusal.ts";
import type { LinkCache } from "../../identity/link-cache.ts";

/**
 * Slack proves the account, and the company's provider proves the subject. Each has its own callback URL, so that one's
 * response can't pass for the other's.
 */
export interface Providers {
  readonly slack: IdentityProvider;
  readonly company: IdentityProvider;
}

/**
 * The actions that a sign-in can end in, besides linking. They exist only once the bot takes votes, so they are fetched
 * each time.
 */
export interface SignInActions {
  /** Casts the vote that a fresh sign-in was made for, checking it again. It is recorded whatever the outcome. */
  castVote(input: VoteInput, proof: StepUpProof): Promise<Reply>;
  handOverKubeconfig(grant: RequestId, toUserId: string): Promise<HandedOver | Refusal>;
  findRecording(shell: string, userId: string): Promise<WatchableRecording | Refusal>;
  handOverRecording(shell: string, toUserId: string): Promise<Download | Refusal>;
}

export interface LinkDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly random: RandomBytes;
  readonly log: Log;
  /** The directory, with account links applied. */
  readonly people: People;
  readonly linkCache: LinkCache;
  /** Returns the groups of the policy in force. */
  readonly groups: () => readonly GroupConfig[];
  readonly channels: { readonly audit: string };
  /** The direct message channel with a person. Throws when Slack does not answer. */
  readonly directChannel: (userId: string) => Promise<string>;
  /** Wakes the workers after a job or an outbox row was written. */
  readonly nudge: () => void;
}

export interface SignInDeps extends LinkDeps {
  readonly config: IdentityConfig;
  readonly providers: Providers;
  readonly ends: () => SignInActions;
  /** The workspace's display name. */
  readonly workspace: string;
}
