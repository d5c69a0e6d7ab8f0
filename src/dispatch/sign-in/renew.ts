// Renews the groups of one link with its refresh token, or discards the token.
import type { JsonObject } from "../../core/json/json.ts";
import type { IdentityProvider, Renewal } from "../../core/ports/identity-provider.ts";
import { type HeldRefreshToken, StoreUnavailable, type Tx } from "../../core/ports/store.ts";
import type { AccountLink } from "../../core/records/sign-in.ts";
import { minuteMs } from "../../core/time/duration.ts";
import { isStale } from "../../identity/membership.ts";
import { hasChanged, isRenewalDue, type RenewalSettings, renewedLink, withoutRenewal } from "../../identity/renewal.ts";
import { appendAudit } from "../append-audit.ts";
import { plainEvent } from "../audit-events.ts";
import { scheduleRecounts } from "../request/recount-jobs.ts";
import type { LinkDeps } from "./deps.ts";

export type TokenDeps = Pick<LinkDeps, "store" | "clock" | "log" | "linkCache" | "channels" | "nudge">;

export interface RenewDeps extends TokenDeps {
  readonly provider: IdentityProvider;
  readonly settings: RenewalSettings;
  readonly stopping: AbortSignal;
}

/** Far longer than the calls of one renewal can take. It is also the wait after a failed one. */
const claimMs = 2 * minuteMs;
const storeRetryMs = 2_000;

/**
 * The token is claimed first, since a provider that sees one twice may end the session. If the process dies before the
 * answer is stored, the old token is tried again: the provider accepts it, or the person signs in again.
 */
export async function renewLink(deps: RenewDeps, id: string): Promise<Renewal["kind"] | "skipped"> {
  const claimed = await claim(deps, id);
  if (claimed === null) return "skipped";
  const { link, held } = claimed;
  const answer = await deps.provider.renew(held.token, link.link);
  if (answer.kind !== "renewed")
    deps.log.warn("groups were not renewed", { userId: link.account.userId, why: answer.message });
  const updated = await transactUntil(deps, held.claimedUntil, (tx) => storeAnswer(deps, tx, claimed, answer));
  deps.linkCache.keep(updated);
  deps.nudge();
  // After a logout in between, nobody else knows the new token.
  if (updated.endedAt !== null || updated.link.renewal === "refused") await deps.provider.revoke(answer.refreshToken);
  return answer.kind;
}

interface ClaimedToken {
  readonly link: AccountLink;
  readonly held: HeldRefreshToken;
}

async function claim(deps: RenewDeps, id: string): Promise<ClaimedToken | null> {
  const { store, clock, linkCache, settings } = deps;
  const { link, held } = await store.transact(async (tx) => {
    const link = await storedLink(tx, id);
    const now = clock.now();
    if (!isRenewing(link) || !isRenewalDue(link.link, settings, now)) return { link, held: null };
    const found = await tx.refreshTokens.get(link);
    if (found === null)
      return { link: await endRenewal(deps, tx, link, { how: "stopped", message: undecryptable }), held: null };
    if (found.claimedUntil > now) return { link, held: null };
    const held = { token: found.token, claimedUntil: now + claimMs };
    await tx.refreshTokens.put(link, held);
    return { link, held };
  });
  linkCache.keep(link);
  return held === null ? null : { link, held };
}

const undecryptable = "The refresh token can't be decrypted with requests.key.";

/** Returns the link as it is afterwards. An answer counts only while its claim is still the stored one. */
async function storeAnswer(
  deps: RenewDeps,
  tx: Tx,
  { link: { id }, held }: ClaimedToken,
  answer: Renewal,
): Promise<AccountLink> {
  const link = await storedLink(tx, id);
  if ((await tx.refreshTokens.get(link))?.claimedUntil !== held.claimedUntil) return link;
  if (answer.kind === "refused") return endRenewal(deps, tx, link, { how: "refused", message: answer.message });
  const claimedUntil = answer.kind === "failed" ? held.claimedUntil : 0;
  await tx.refreshTokens.put(link, { token: answer.refreshToken, claimedUntil });
  if (answer.kind === "failed") return link;
  const now = deps.clock.now();
  const next = renewedLink(link, answer, now);
  await replace(tx, next);
  if (hasChanged(link.link, next.link)) {
    const details = { ...subjectDetails(link), groups: next.link.groups };
    await appendAudit(tx, plainEvent("identity.renewed", { actor: null, details }), deps.channels.audit);
  }
  if (isStale({ ...deps.settings, link: link.link, now })) await scheduleRecounts(tx, now);
  return next;
}

/** The new token exists only in memory, so storing it is retried during a short outage. */
async function transactUntil<T>(deps: RenewDeps, until: number, work: (tx: Tx) => Promise<T>): Promise<T> {
  const { store, clock, stopping } = deps;
  for (;;) {
    try {
      return await store.transact(work);
    } catch (error) {
      if (!(error instanceof StoreUnavailable) || stopping.aborted || clock.now() >= until) throw error;
      await clock.wait(storeRetryMs, stopping);
    }
  }
}

/** Erases the token if `reasonOf` gives a reason for the link as it is stored. Returns it, so that it can be revoked. */
export async function stopRenewing(
  deps: TokenDeps,
  id: string,
  reasonOf: (link: AccountLink) => string | null,
): Promise<string | null> {
  const { link, token } = await deps.store.transact(async (tx) => {
    const link = await storedLink(tx, id);
    const message = isRenewing(link) ? reasonOf(link) : null;
    if (message === null) return { link, token: null };
    const token = (await tx.refreshTokens.get(link))?.token ?? null;
    return { link: await endRenewal(deps, tx, link, { how: "stopped", message }), token };
  });
  deps.linkCache.keep(link);
  deps.nudge();
  return token;
}

async function endRenewal(
  { channels }: TokenDeps,
  tx: Tx,
  link: AccountLink,
  { how, message }: { readonly how: "refused" | "stopped"; readonly message: string },
): Promise<AccountLink> {
  const next = withoutRenewal(link, how);
  await replace(tx, next);
  const details = { ...subjectDetails(link), says: message };
  const outcome = how === "refused" ? "refused" : "ok";
  await appendAudit(tx, plainEvent("identity.unrenewed", { actor: null, outcome, details }), channels.audit);
  return next;
}

function isRenewing({ endedAt, link }: AccountLink): boolean {
  return endedAt === null && link.renewal === "on";
}

async function storedLink(tx: Tx, id: string): Promise<AccountLink> {
  const link = await tx.links.get(id);
  if (link === null) throw new Error(`link ${id} is not in the store`);
  return link;
}

async function replace(tx: Tx, next: AccountLink): Promise<void> {
  if (!(await tx.links.replace(next, next.revision - 1)))
    throw new Error(`link ${next.id} changed within its own transaction`);
}

function subjectDetails({ account, link }: AccountLink): JsonObject {
  return { userId: account.userId, issuer: link.issuer, subject: link.subject };
}
