// @module-tag extended
// @module-tag rounds
import { describeMembershipStory } from '../helpers/membership-story.ts'

// The static file has the other order, so that each seed meets both disturbances.
describeMembershipStory(['3.9 dynamic'], ['powered off in the middle', 'killed at each step'])
