// Lists the queries of the tables. `Store` and `Tx` get a member for each entry, with the type of its queries.

import type { Clock } from "../core/ports/clock.ts";
import type { TemporaryChange } from "../core/records/temporary-change.ts";
import { appliedReleaseReads, appliedReleaseWrites } from "./applied-releases.ts";
import type { ReadSource, Transaction, WriteContext } from "./backend.ts";
import { memoryReads, memoryWrites } from "./checks.ts";
import { documentReads, documentWrites, plainReads, plainWrites } from "./documents.ts";
import type { ReadByKey } from "./gather-reads.ts";
import { grantTokenReads, grantTokenWrites } from "./grant-tokens.ts";
import { grantReads, grantWrites } from "./grants.ts";
import { leaseWrites } from "./leases.ts";
import { linkReads, linkWrites } from "./links.ts";
import { lockWrites } from "./locks.ts";
import { outputReads, outputWrites } from "./outputs.ts";
import { pruningReads, pruningWrites } from "./prunings.ts";
import { recordingReads, recordingWrites } from "./recordings.ts";
import { refreshTokenWrites } from "./refresh-tokens.ts";
import { reviewReads, reviewWrites } from "./reviews.ts";
import { runReads, runWrites, scheduleReads, scheduleWrites } from "./runs.ts";
import { savedRowReads, savedRowWrites } from "./saved-rows.ts";
import { seenWrites } from "./seen.ts";
import { shellReads, shellWrites } from "./shells.ts";
import { signInReads, signInWrites } from "./sign-ins.ts";
import { timedEditFormat } from "./timed-edit-body.ts";
import { cookieCipher, webSessionReads, webSessionWrites } from "./web-sessions.ts";

declare module "../core/ports/store.ts" {
  interface Store extends Readonly<ReturnType<typeof tableReads>> {}
  interface Tx extends Readonly<ReturnType<typeof tableWrites>> {}
}

/** What can be read outside a transaction. */
export const tableReads = (source: ReadSource, clock: Clock, byKey: ReadByKey) => ({
  ...plainReads(source, byKey),
  ...memoryReads(source),
  appliedReleases: appliedReleaseReads(source.database, source.sealer.key),
  cookies: cookieCipher(source.sealer),
  grants: grantReads(source),
  grantTokens: grantTokenReads(source),
  links: linkReads(source),
  outputs: outputReads(source, source.sealer.key),
  prunings: pruningReads(source),
  recordings: recordingReads(source),
  reviews: reviewReads(source),
  runs: runReads(source, source.sealer.key),
  savedRows: savedRowReads(source, source.sealer.key),
  schedules: scheduleReads(source),
  shells: shellReads(source),
  signIns: signInReads(source, source.sealer.key),
  temporaryChanges: documentReads<TemporaryChange>(source, "timed_changes"),
  timedEdits: documentReads(source, "timed_edits", timedEditFormat(source.sealer)),
  webSessions: webSessionReads(source, source.sealer.key, clock),
});

/** What can be read and written in a transaction. */
export const tableWrites = (transaction: Transaction, context: WriteContext, clock: Clock) => ({
  ...plainWrites(transaction),
  ...memoryWrites(transaction),
  appliedReleases: appliedReleaseWrites(transaction, context),
  grants: grantWrites(transaction),
  grantTokens: grantTokenWrites(transaction, context),
  leases: leaseWrites(transaction, context.holder, clock),
  links: linkWrites(transaction),
  locks: lockWrites(transaction),
  outputs: outputWrites(transaction, context),
  prunings: pruningWrites(transaction),
  recordings: recordingWrites(transaction, context, clock),
  refreshTokens: refreshTokenWrites(transaction, context),
  reviews: reviewWrites(transaction),
  runs: runWrites(transaction, context),
  savedRows: savedRowWrites(transaction, context),
  schedules: scheduleWrites(transaction),
  seen: seenWrites(transaction, context, clock),
  shells: shellWrites(transaction),
  signIns: signInWrites(transaction, context, clock),
  temporaryChanges: documentWrites<TemporaryChange>(transaction, "timed_changes"),
  timedEdits: documentWrites(transaction, "timed_edits", timedEditFormat(context)),
  webSessions: webSessionWrites(transaction, context, clock),
});
