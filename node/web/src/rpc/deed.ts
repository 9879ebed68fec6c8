// The state of one action of the user. It is running, done, or refused with a reason that the page shows next to it.

import { createSignal } from "solid-js";
import { change } from "./link";
import { refusalOf } from "./refusal";
import { noteSessionOver } from "../session";
import { say } from "../shell/announce";
import { inWords } from "../words/refusals";

/** `ownWords` has sentences for the reasons whose usual words do not fit this action. */
export function deed(zone: () => string, ownWords?: () => { [reason: string]: string }) {
  const [isBusy, setBusy] = createSignal(false);
  const [problem, setProblem] = createSignal("");
  const perform = async <T>(attempt: (requestId: string) => Promise<T>, done?: string): Promise<T | undefined> => {
    setBusy(true);
    setProblem("");
    try {
      const answer = await change(attempt);
      if (done) say(done, "shown");
      return answer;
    } catch (error) {
      const refusal = refusalOf(error);
      if (!noteSessionOver(error)) setProblem(ownWords?.()[refusal.reason] ?? inWords(refusal, zone()));
      return undefined;
    } finally {
      setBusy(false);
    }
  };
  return { isBusy, problem, setProblem, perform };
}
