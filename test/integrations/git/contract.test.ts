// Runs the contract of Git hosts against each host's fake.
import { after } from "node:test";
import { gitHostContract } from "../../contracts/git-hosts.ts";
import { mergeQueueContract } from "../../contracts/git-queues.ts";
import { contractRepository, fakeBed, hosts } from "./fakes.ts";

const beds = await Promise.all(
  hosts.map(async ([system, fakeOf]) => {
    const fake = fakeOf(contractRepository());
    return { system, fake, bed: await fakeBed({ after }, system, fake) };
  }),
);
for (const { system, fake, bed } of beds) {
  gitHostContract(system.title, bed);
  if (system.name !== "gitea") mergeQueueContract(system.title, bed, fake);
}
