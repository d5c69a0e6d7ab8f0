// The sign-in that ends in the download of a shell's recording. The recording never goes to Slack.

import type { Authentication } from "../../core/ports/identity-provider.ts";
import { describeRecording } from "../../core/records/recording.ts";
import type { RecordingPurpose, SignIn } from "../../core/records/sign-in.ts";
import { isRefusal, type Refusal } from "../../core/refusal.ts";
import { checkSubject } from "../../identity/session.ts";
import type { SignInDeps } from "./deps.ts";
import type { Purpose } from "./purposes.ts";
import { consumeSignIn } from "./use-up.ts";

export function recordingPurpose(deps: SignInDeps): Purpose<RecordingPurpose> {
  const { title } = deps.providers.company;
  const checkProof = (signIn: SignIn, proven: Authentication): Refusal | null =>
    checkSubject(signIn, deps.linkCache.forAccount(signIn.account), proven);

  return {
    landing: async (signIn, { shell }) => ({
      title: `Get the recording of ${shell}`,
      lines: [
        `This link works only for Slack account @${signIn.name} (${signIn.account.userId}).`,
        `Sign in with Slack, then with ${title}. The download starts after you press the button on the last page.`,
      ],
    }),
    demands: () => ({ stepUp: { maxAgeMs: deps.config.stepUpFreshForMs, acr: [], amr: [] } }),
    async consent(signIn, { shell }, proven) {
      const found = checkProof(signIn, proven) ?? (await deps.ends().findRecording(shell, signIn.account.userId));
      if (isRefusal(found)) return found;

      return {
        title: `The recording of ${shell}`,
        lines: [
          ...describeRecording(found),
          `You are signed in as ${proven.name} (${proven.subject}) at ${title}, and as @${signIn.name} (${signIn.account.userId}) in Slack.`,
          "If you did not just ask for it in Slack, stop here and tell your security team.",
        ],
        button: "Download the recording",
      };
    },
    async finish({ signIn, next, purpose, proven }) {
      const used = checkProof(signIn, proven) ?? (await consumeSignIn(deps, { signIn, next, proven }));
      if (isRefusal(used)) return used;

      const download = await deps.ends().handOverRecording(purpose.shell, signIn.account.userId);
      return isRefusal(download) ? download : { title: download.name, lines: [], download };
    },
  };
}
