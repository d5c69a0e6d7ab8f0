// The context that every handler of incoming Slack payloads receives.
import type { Picture } from "../../../core/messages/picture.ts";
import type { Clock } from "../../../core/ports/clock.ts";
import type { Log } from "../../../core/ports/log.ts";
import type { Surface } from "../../../core/ports/surface.ts";
import type { BackgroundTasks } from "../background-tasks.ts";
import type { BlockSupport } from "../block-support.ts";
import type { Clients } from "../clients.ts";
import type { FileAccess } from "../files.ts";
import type { NameContext } from "../names.ts";
import type { OwnPosts } from "../own-posts.ts";
import type { ReplyPriority } from "../priority.ts";
import type { RespondOutcome } from "../respond.ts";
import type { Seen } from "../seen.ts";
import type { SelectSupport } from "../select-support.ts";
import type { SharingGuard } from "../sharing-guard.ts";
import type { SlackTime } from "../slack-time.ts";
import type { SlackWorkspace } from "../workspace.ts";

export interface SlackContext {
  /** Aborts at shutdown, when slow answers can no longer be sent. The people waiting are notified. */
  readonly leaving: AbortSignal;
  readonly surface: Surface;
  readonly clients: Clients;
  readonly sharing: SharingGuard;
  readonly home: SlackWorkspace;
  readonly clock: Clock;
  /** With PostgreSQL, `clock` has the database's time instead. */
  readonly machineClock: Pick<Clock, "now">;
  readonly time: Pick<SlackTime, "aheadMs">;
  readonly log: Log;
  readonly files: FileAccess;
  /** The slash command without its slash. */
  readonly command: string;
  readonly ownPosts: OwnPosts;
  readonly naming: NameContext;
  readonly blockSupport: BlockSupport;
  readonly selects: SelectSupport;
  readonly peopleFirst: ReplyPriority;
  /** By person, the end of the last update of their Home tab, while one is under way. */
  readonly homeUpdates: Map<string, Promise<void>>;
  /** The direct message channel with a person. */
  directChannel(userId: string): Promise<string>;
  /** A plot as PNG. Rejects when it can't be drawn. */
  draw(picture: Picture): Promise<Uint8Array>;
  /** Posts to a response_url, within a few seconds. */
  respond(url: string, body: Readonly<Record<string, unknown>>): Promise<RespondOutcome>;
}

export type Ack = (response?: Record<string, unknown>) => Promise<void>;

export interface InboundService {
  readonly slack: SlackContext;
  readonly seen: Seen;
  readonly works: BackgroundTasks;
}
