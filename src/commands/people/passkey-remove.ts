// `passkey remove`: removes one or all of a person's passkeys, at once and for good.

import { code, message, type Part, personName } from "../../core/messages/message.ts";
import { fingerprintOf, type Passkey } from "../../core/records/passkey.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { counted } from "../../core/text/plural.ts";
import { defineOwn } from "../../core/verbs/action.ts";
import { parsedFlag, rest } from "../../core/verbs/params.ts";
import { parseReason } from "../../core/verbs/reason.ts";
import { readPerson } from "../../features/access/model/grantee.ts";

export const passkeyRemove = defineOwn({
  name: "passkey remove",
  stops: false,
  summary: "Remove a passkey",
  examples: ["passkey remove 3f9a", "passkey remove all --of @U012AB3CD because the phone was stolen"],
  params: {
    key: rest({ usage: "FINGERPRINT [because REASON]", summary: "its first four digits or more, or all" }),
    of: parsedFlag({ usage: "@PERSON", summary: "whose key; yours if left out" }, readPerson),
  },
  needs: ["passkeys"],
  run: async ({ passkeys }, { key: typed, of = "me" }, { person }) => {
    const userId = of === "me" ? person.account.userId : of;
    const listHint = `To list them: \`/ops passkeys${of === "me" ? "" : ` @${of}`}\``;
    const [which = "", ...why] = typed.split(/\s+(?=because\b)/i);

    const owned = (await passkeys.all()).filter((key) => key.owner.userId === userId && key.removedAt === null);
    const keys = chooseKeys(owned, which, listHint);
    if (isRefusal(keys)) return keys;

    await passkeys.remove(keys, person, parseReason(why.join(" ")));
    return message(`Removed ${counted(keys.length, "passkey")}.`, keys.map(removedKeyPart));
  },
});

export function removedKeyPart(key: Passkey): Part {
  const text = ["The passkey ", code(fingerprintOf(key)), " of ", personName(key.owner.userId), " is removed."];
  return { kind: "text", icon: "ok", text };
}

function chooseKeys(owned: readonly Passkey[], typed: string, hint: string): readonly Passkey[] | Refusal {
  const start = typed.toLowerCase().replace(/[\s`]/g, "");
  if (start === "all") return owned.length > 0 ? owned : refuse("no-such-passkey", "There is no passkey.", hint);
  if (!/^[0-9a-f]{4,32}$/.test(start))
    return refuse("bad-argument", "Name the passkey by the first four or more digits of its fingerprint.", hint);

  const found = owned.filter((key) => fingerprintOf(key).replaceAll(" ", "").startsWith(start));
  if (found.length === 0) return refuse("no-such-passkey", `No passkey's fingerprint begins with ${start}.`, hint);
  if (found.length > 1) return refuse("bad-argument", `Several fingerprints begin with ${start}. Type more.`, hint);
  return found;
}
