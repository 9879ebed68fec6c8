// Runs the tests of this folder with one cluster. Each file can also run alone.

import "./accounts.js";
import "./changes.js";
import "./clocks.js";
import "./delivery.js";
import "./institution.js";
import "./live.js";
import "./privacy.js";
