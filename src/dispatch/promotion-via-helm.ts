// Routes the promotion of a workload that Helm owns through `helm upgrade`. The request then uses that verb, with its rights.

import { fullName } from "../core/kube/kube.ts";
import { releaseIn } from "../core/records/helm.ts";
import { objectChanges, type Plan } from "../core/records/plan.ts";
import { isRefusal, type Refusal, refuse } from "../core/refusal.ts";
import { changedImages, imagesOfWorkload, isSameImage } from "../kubernetes/images.ts";
import type { Invoked } from "./parse/invoke.ts";
import { aboutPlan, type whereOf } from "./plan/question.ts";

interface Planned<P = Plan | Refusal> {
  readonly invoked: Invoked;
  readonly plan: P;
}

/** Takes the first of the plan's `helmUpgrades` whose render proves it. The patch itself is never requested. */
export async function throughHelm(
  { invoked: typed, plan: patch }: Planned<Plan>,
  planCommand: (command: string) => Promise<Planned>,
  where: ReturnType<typeof whereOf>,
): Promise<Planned> {
  const commands = patch.helmUpgrades ?? [];
  const reasons: string[] = [];
  for (const command of commands) {
    const { invoked, plan } = await planCommand(command);
    const reason = isRefusal(plan) ? plan.message : mismatchOf(patch, plan);
    if (isRefusal(plan) || reason !== null) {
      reasons.push(reason ?? "");
      continue;
    }
    const step = { ...typed.invocation, ...aboutPlan(patch, where), step: patch.verb, verbKind: "change" } as const;
    return {
      invoked,
      plan: {
        ...plan,
        title: `${patch.title}, by helm upgrade`,
        highlights: [...(patch.highlights ?? []), `${plan.title}.`, ...(plan.highlights ?? [])],
        risks: [...patch.risks.filter(({ kind }) => kind === "bad-revision"), ...plan.risks],
        alsoDecidedAs: [patch.alsoDecidedAs ?? [], plan.alsoDecidedAs ?? []].flat(),
        typedAs: step,
      },
    };
  }
  const why = reasons[0] ?? "None of its values is known to hold the image.";
  const hint = "Name the values yourself: `/ops helm upgrade RELEASE --set-string KEY=VALUE -n NAMESPACE`";
  const name = objectChanges(patch.changes).map(({ object }) => fullName(object));
  return {
    invoked: typed,
    plan: refuse("not-promotable", `Helm owns ${name.join()}, and the bot can't promote through it. ${why}`, hint),
  };
}

/** null if the upgrade gives the workload the patch's images, and no workload another new image. */
function mismatchOf(patch: Plan, upgrade: Plan): string | null {
  const [wanted] = objectChanges(patch.changes);
  const objects = releaseIn(upgrade.changes)?.objects ?? [];
  const own = objects.find(({ object }) => wanted !== undefined && fullName(object) === fullName(wanted.object));
  if (wanted === undefined || own === undefined) return "The values that it tried do not change the workload.";
  const promoted = [...changedImages(wanted)];
  const rendered = imagesOfWorkload(own.after);
  const missed = promoted.find(([name, image]) => !isSameImage(image, rendered.get(name) ?? ""));
  if (missed !== undefined) return `The values that it tried render ${rendered.get(missed[0])}, not ${missed[1]}.`;
  for (const change of objects) {
    const isOther = (image: string): boolean => !promoted.some(([, one]) => isSameImage(one, image));
    const other = [...changedImages(change).values()].find(isOther);
    if (other !== undefined) return `The values that it tried also give ${change.object.name} the image ${other}.`;
  }
  return null;
}
