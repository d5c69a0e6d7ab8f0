// The one timer and the shared reads of all shells of a replica. It runs only while somebody waits for a round.

import type { RequestId } from "../../core/ids.ts";
import { unlimited } from "../../core/ports/store.ts";
import type { Grant } from "../../core/records/access.ts";
import type { Shell } from "../../core/records/shell.ts";
import { errorMessage } from "../../core/text/error-message.ts";
import { currentHaltText } from "../../dispatch/api/policy.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { renewLeases } from "./leases.ts";

/** Each read is made once, when the first shell asks for it. */
export interface Round {
  readonly number: number;
  readonly startedAt: number;
  /** The text of a halt of changes or of agents, or null. */
  halt(): Promise<string | null>;
  /** null for a shell that has ended or is gone. */
  shell(id: string): Promise<Shell | null>;
  grant(id: RequestId): Promise<Grant | null>;
}

const roundMs = 1_000;
const renewEveryRounds = 5;
/** Slack allows some hundred lookups of accounts a minute, and votes need them too. */
const askSlackEveryRounds = 2;
const askAboutHolderEveryMs = 5_000;

/** Any terminal counts as an agent. */
export const anyAgent = { agent: { client: "", title: "" } } as const;

export class ShellPoll {
  /** The stored shells of this replica, each with its holder's user id. */
  readonly leased = new Map<string, string>();
  readonly #deps: Deps;
  readonly #stopping: AbortSignal;
  #askedAt = new Map<string, number>();
  #next: Promise<Round> | null = null;
  #rounds = 0;
  #isRenewing = false;

  constructor(deps: Deps, stopping: AbortSignal) {
    this.#deps = deps;
    this.#stopping = stopping;
  }

  /** Waits for no read, so it also comes while the store hangs. */
  next(): Promise<Round> {
    this.#next ??= this.#deps.clock.wait(roundMs, this.#stopping).then(() => this.#begin());
    return this.#next;
  }

  #begin(): Round {
    this.#next = null;
    this.#rounds += 1;
    if (this.#rounds % renewEveryRounds === 0) void this.#renew();
    if (this.#rounds % askSlackEveryRounds === 0) this.#forgetOneHolder();
    return makeRound(this.#deps, this.#rounds);
  }

  async #renew(): Promise<void> {
    if (this.#isRenewing || this.leased.size === 0) return;

    const { store, clock, log } = this.#deps;
    this.#isRenewing = true;
    await store
      .transact((tx) => renewLeases(tx, [...this.leased.keys()], clock.now()))
      .catch((error: unknown) => log.warn("the leases of shells were not renewed", { why: errorMessage(error) }));
    this.#isRenewing = false;
  }

  /** Slack's answer about an account is cached for a minute, and no event says that it was deactivated. */
  #forgetOneHolder(): void {
    const { clock, people } = this.#deps;
    this.#askedAt = new Map([...this.leased.values()].map((userId) => [userId, this.#askedAt.get(userId) ?? 0]));

    const [oldest] = [...this.#askedAt].toSorted(([, a], [, b]) => a - b);
    if (oldest === undefined || clock.now() - oldest[1] <= askAboutHolderEveryMs) return;

    this.#askedAt.set(oldest[0], clock.now());
    people.forget?.([oldest[0]], []);
  }
}

function makeRound(deps: Deps, number: number): Round {
  const { store, clock } = deps;
  const grants = new Map<RequestId, Promise<Grant | null>>();
  let halt: Promise<string | null> | undefined;
  let shells: Promise<readonly Shell[]> | undefined;

  return {
    number,
    startedAt: clock.now(),
    halt() {
      halt ??= currentHaltText(deps, anyAgent);
      return halt;
    },
    async shell(id) {
      shells ??= store.shells.list({ states: ["waiting", "confirmed", "open"], limit: unlimited });
      return (await shells).find((shell) => shell.id === id) ?? null;
    },
    grant(id) {
      const read = grants.get(id) ?? store.grants.get(id);
      grants.set(id, read);
      return read;
    },
  };
}
