// fast-check with the same cases in every run: what turns red is the change. `NEW_CASES=1` tries new ones.
import * as fc from 'fast-check'

if (process.env.NEW_CASES === undefined) fc.configureGlobal({ seed: 1_024_489_230 })

export default fc
