// The public interface of the local Slack: start it, act in it, inspect it and inject faults.

import type { Clock } from "./clock.ts";
import type { Fault } from "./faults.ts";
import type { Hub } from "./hub.ts";
import type { CallRecord, Violation } from "./log.ts";
import type { PageState, SuggestedPrompt } from "./page-protocol.ts";
import type { Person } from "./persons.ts";
import type {
  Channel,
  CommandSetting,
  Enterprise,
  Message,
  Obj,
  ShortcutSetting,
  User,
  Usergroup,
  ViewRecord,
} from "./records.ts";
import type { DisconnectReason } from "./sockets.ts";

export interface LocalSlackOptions {
  /** 0 for any free port. Only 127.0.0.1 is listened on. */
  readonly port: number;
  /** The host in its own addresses, in place of 127.0.0.1: a name that a proxy resolves. */
  readonly host?: string;
  readonly clock?: Clock;
  readonly users?: readonly User[];
  readonly channels?: readonly Channel[];
  readonly usergroups?: readonly Usergroup[];
  /** The workspace is one of an Enterprise Grid organisation. */
  readonly enterprise?: Enterprise;
  readonly commands?: readonly CommandSetting[];
  readonly shortcuts?: readonly ShortcutSetting[];
  /** Keeps conversations, files and Homes between runs. */
  readonly dataFile?: string;
  readonly tokens?: { readonly bot: string; readonly app: string };
  readonly signingSecret?: string;
  /** Off: no rate limits. All other rules always hold. */
  readonly limits?: "on" | "off";
  readonly greeting?: PageState["greeting"];
  readonly links?: PageState["links"];
  readonly completions?: PageState["completions"];
  /** HTTP mode: where the app takes events, commands and interactivity. */
  readonly http?: { readonly requestUrl: string };
  /** The app's half of "Sign in with Slack": what "Basic Information" and "OAuth & Permissions" hold. */
  readonly signIn?: {
    readonly clientId?: string;
    readonly clientSecret?: string;
    readonly redirectUrls?: readonly string[];
  };
  /** What `apps.connections.open` names in place of this server, such as a proxy in front of it: `ws://127.0.0.1:PORT`. */
  readonly socketBase?: string;
  /** Unguessable text of at least 8 letters; by default random UUIDs. */
  readonly newSecret?: () => string;
}

export interface AppChange {
  /** As after a reinstall: the old token gets `invalid_auth`. `LocalSlack.botToken` stays the first one. */
  readonly botToken?: string;
  /** All bot scopes the app has; leave one out to see `missing_scope`. */
  readonly scopes?: readonly string[];
  readonly installed?: boolean;
  /** False: the workspace has no canvases. */
  readonly canvases?: boolean;
  /** False: the free plan, which has no user groups. */
  readonly paidPlan?: boolean;
  /** What the workspace lets people and apps upload. */
  readonly uploads?: "all" | "images" | "none";
  readonly events?: readonly string[];
  readonly commands?: readonly CommandSetting[];
  readonly shortcuts?: readonly ShortcutSetting[];
  /** Empty: an app without the agent view. */
  readonly suggestedPrompts?: readonly SuggestedPrompt[];
  /** Types of blocks that the workspace does not have. */
  readonly refusedBlocks?: readonly string[];
  /** How long Slack takes to act on the acknowledgement of a form. */
  readonly ackDelayMs?: number;
  readonly requestUrl?: string;
  readonly loadsOptions?: boolean;
  /** For "Sign in with Slack". */
  readonly redirectUrls?: readonly string[];
}

export interface LocalSlack {
  readonly url: string;
  /** For `slackApiUrl`; ends with a slash. */
  readonly apiUrl: string;
  readonly pageUrl: string;
  readonly botToken: string;
  readonly appToken: string;
  readonly signingSecret: string;
  /** For "Sign in with Slack"; fixed, unless the options say otherwise. */
  readonly clientId: string;
  readonly clientSecret: string;
  readonly team: { readonly id: string; readonly name: string };
  readonly botUser: string;

  readonly as: (user: string) => Person;

  /** Posts as another app's incoming webhook, such as Alertmanager's. */
  readonly webhook: (channel: string, content: Partial<Pick<Message, "text" | "blocks" | "attachments">>) => Message;
  /** Stored messages in order of posting; a channel's id or `#name`. */
  readonly messages: (channel: string) => readonly Message[];
  /** What only this person was shown. */
  readonly ephemerals: (user: string) => readonly Message[];
  /** The ids of the people and user groups that a message mentions, and `here`, `channel` or `everyone`. */
  readonly notifiedBy: (message: Message) => readonly string[];
  /** Between this person and the app. */
  readonly directMessages: (user: string) => readonly Message[];
  readonly homeOf: (user: string) => ViewRecord | undefined;
  /** The topmost modal. */
  readonly openModalOf: (user: string) => ViewRecord | undefined;
  readonly modalsOf: (user: string) => readonly ViewRecord[];
  readonly channel: (nameOrId: string) => Channel | undefined;
  readonly file: (id: string) => { readonly name: string; readonly content: Buffer } | undefined;
  readonly calls: () => readonly CallRecord[];
  readonly violations: () => readonly Violation[];
  readonly connections: () => number;

  /** Told of each change as it happens; the returned function ends that. */
  readonly listen: Hub["listen"];
  /** Any message, stored or ephemeral, now or later. */
  readonly waitForMessage: (wanted: (message: Message) => boolean, timeoutMs?: number) => Promise<Message>;
  readonly waitForModal: (user: string, wanted?: (view: Obj) => boolean, timeoutMs?: number) => Promise<ViewRecord>;
  readonly waitForHome: (user: string, wanted?: (view: Obj) => boolean, timeoutMs?: number) => Promise<ViewRecord>;
  /** At least so many; with 0, none. */
  readonly waitForConnections: (count: number, timeoutMs?: number) => Promise<number>;
  /** Asked now and after each change until it gives a value. */
  readonly waitUntil: <T>(read: () => T | undefined, what: string, timeoutMs?: number) => Promise<T>;

  readonly failNext: (method: string, fault: Fault, times?: number) => void;
  readonly clearFaults: () => void;
  readonly closeSockets: () => void;
  readonly sendDisconnect: (reason: DisconnectReason, whom?: "all" | "oldest") => void;
  readonly halfOpen: () => void;
  readonly duplicateNextDelivery: () => void;
  /** Sends the last delivery again, byte for byte; false when there was none. */
  readonly replay: () => Promise<boolean>;
  readonly setApp: (change: AppChange) => void;
  readonly setUser: (id: string, change: Partial<User>) => void;
  readonly setUsergroup: (id: string, change: Partial<Usergroup>) => void;
  readonly setChannel: (nameOrId: string, change: Partial<Channel>) => void;
  /** HTTP mode: the handshake of entering a request URL. */
  readonly verifyRequestUrl: () => Promise<boolean>;
  /** Answers nothing more, cuts all connections, saves the data file. */
  readonly stop: () => Promise<void>;
}
