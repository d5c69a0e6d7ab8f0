// `recording`: links to the page that hands over a shell's recording. Its content never passes through Slack.

import { code, type Message, message, type Piece, runButton, time } from "../../core/messages/message.ts";
import type { SignInOffer } from "../../core/ports/identity.ts";
import { describeRecording, recordingVerb, type WatchableRecording } from "../../core/records/recording.ts";
import { isRefusal, type Refusal, refuse } from "../../core/refusal.ts";
import { defineRead } from "../../core/verbs/action.ts";
import { withCodeSpans } from "../../core/verbs/command-text.ts";
import { parsedWord } from "../../core/verbs/params.ts";
import { readShellId } from "../../features/shells/model/recordings.ts";

interface Facts {
  readonly found: WatchableRecording;
  /** null on the web page, which asks for the proof itself. */
  readonly offer: SignInOffer | null;
}

export const recording = defineRead({
  name: recordingVerb,
  usableBy: [],
  shows: [],
  summary: "Download the recording of a shell",
  examples: ["recording sh-4k7m2qx"],
  params: { shell: parsedWord({ usage: "SHELL", summary: "the shell's id, such as sh-4k7m2qx" }, readShellId) },
  needs: ["recordings", "identity"],
  async looksAt({ recordings }, { shell }) {
    const place = await recordings.placeOf(shell);
    return isRefusal(place) ? place : [place];
  },
  async observe({ recordings, identity }, { shell }, { person, isShared, webProof }): Promise<Facts | Refusal> {
    if (isShared === true)
      return refuse(
        "bad-argument",
        "A recording is never shared in a channel.",
        `For yourself: \`/ops recording ${shell}\``,
      );

    const found = await recordings.find(shell);
    if (isRefusal(found)) return found;
    if (webProof !== undefined) return { found, offer: null };

    const offer = await identity.offerRecording(person, { shell, grant: found.shell.grant });
    return isRefusal(offer) ? offer : { found, offer };
  },
  answer({ found, offer }, { shell }): Message {
    const lines = describeRecording(found).map((line): Piece => ({ kind: "small", text: withCodeSpans(line) }));
    return message(`The recording of ${shell}`, [nextStep(shell, offer), ...lines]);
  },
});

function nextStep(shell: string, offer: SignInOffer | null): Piece {
  if (offer === null) return { kind: "buttons", buttons: [runButton("Download", `${recordingVerb} ${shell}`)] };

  const link = { kind: "link", url: offer.url, text: "Sign in and download the recording" } as const;
  const text = [link, " of ", code(shell), ". The link works once, in one browser, until ", time(offer.expiresAt), "."];
  return { kind: "text", icon: "lock", text };
}
