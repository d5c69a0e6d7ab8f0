// The port that looks up people, group members and channels, in Slack's directory and in linked sign-ins.
import type { GroupName, HumanId } from "../ids.ts";
import type { Person, PersonRef } from "../person.ts";
import type { Refusal } from "../refusal.ts";

export interface Member extends PersonRef {
  /** Only an outdated sign-in confirms the membership, so it gives no rights. */
  readonly isLapsed?: true;
  /** Other ids of the same human, as a person has them: what they did under one of these is theirs. */
  readonly alsoKnownAs?: readonly HumanId[];
}

export interface People {
  /**
   * The person of a Slack user, with groups no older than the group maximum age. Refuses with `not-a-member` for guests, bots,
   * deactivated and foreign accounts, and with `identity-unknown` when the directory does not answer (fail closed).
   */
  person(userId: string): Promise<Person | Refusal>;
  /**
   * Members of a group that could vote now, and those who could once they have signed in anew. Refuses with `identity-unknown`
   * when that cannot be known.
   */
  members(group: GroupName): Promise<readonly Member[] | Refusal>;
  /**
   * Returns the people to whom one of these groups is delegated, with `lent` filled in. People who can't be looked up
   * now are left out. Absent if delegation is not possible.
   */
  lentTo?(groups: readonly GroupName[]): Promise<readonly Person[]>;
  /** Drops these people and groups from the cache, so that the next lookup asks the directory. */
  forget?(userIds: readonly string[], groups: readonly GroupName[]): void;
  /** The id of a channel by its name or id; refuses when the bot sees none. Absent where channels are not looked up. */
  channelId?(nameOrId: string): Promise<string | Refusal>;
  /** Refuses with `shared-channel` where other organisations read along, `identity-unknown` if that can't be known. */
  channel(channelId: string, maxAgeMs?: number): Promise<Channel | Refusal>;
  /** Reads all channels that the bot is in at once, so that `channel` needs no call for them. Never rejects. */
  loadChannels?(): Promise<void>;
}

export interface Channel {
  readonly name: string;
  readonly isDirect: boolean;
  /** The bot created it. No other channel can be an incident's, whatever it is called. */
  readonly isOurs?: true;
  /** Why the bot can't post there. */
  readonly closed?: "archived" | "not-a-member";
}
