package configplan

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Content is the present gray content of a name, or for "" the formal one. The error says what there is instead.
func Content(k config.Key, stored *config.Config, gray string) (*config.Version, error) {
	switch v := stored.Content(gray); {
	case v != nil:
		return v, nil
	case gray != "":
		return nil, failure(apiv1.CodeNotFound, "configuration %s has no gray content %.70q", k, gray)
	case stored.Live():
		return nil, failure(apiv1.CodeNotFound, "configuration %s has only gray contents, such as %s", k, stored.Grays[0].Gray.Name)
	case stored != nil:
		return nil, failure(apiv1.CodeNotFound, "configuration %s was deleted; its history is kept", k)
	}
	return nil, failure(apiv1.CodeNotFound, "configuration %s does not exist", k)
}

// Earlier is a stored version that has a content.
func Earlier(k config.Key, stored *config.Config, revision uint64) (*config.Version, error) {
	switch v := stored.Version(revision); {
	case v == nil:
		return nil, failure(apiv1.CodeNotFound, "the history of configuration %s has no revision %d", k, revision)
	case v.Deleted() && stored.Version(v.Replaces) == nil:
		return nil, failure(apiv1.CodeNotFound, "revision %d deleted configuration %s", revision, k)
	case v.Deleted():
		return nil, failure(apiv1.CodeNotFound, "revision %d deleted configuration %s; the content is in revision %d", revision, k, v.Replaces)
	default:
		return v, nil
	}
}

// lastGood is what a rollback without a revision publishes: the last formal content that differs, or if
// the text has always been the same, the last other attributes.
func lastGood(k config.Key, stored *config.Config) (*config.Version, error) {
	if stored == nil {
		return Content(k, nil, "")
	}
	if gray := lastGrayChange(stored); gray != nil && !stored.Live() && stored.Previous("") == nil && stored.Before(gray) != nil {
		return stored.Before(gray), nil // the key had only gray contents
	} else if gray != nil && gray.Deleted() {
		return nil, failure(apiv1.CodeInvalid, "the last change of %s ended the gray content %s, so nothing was changed. "+
			"Name the revision to go back to; rollcall configs history lists them", k, gray.Gray.Name)
	} else if gray != nil {
		return nil, failure(apiv1.CodeInvalid, "the last change of %s was to the gray content %s, so nothing was changed. "+
			"Name a revision, or end the gray release with rollcall configs delete %s/%s -n %s --gray %[2]s", k, gray.Gray.Name, k.Group, k.DataID, k.Namespace)
	}
	target := previousFormal(stored)
	if target == nil {
		return nil, failure(apiv1.CodeNotFound, "the history of %s has no other content to go back to, so nothing was changed", k)
	}
	if done := rollbackInForce(stored, target); done != nil {
		return nil, secondRollback(k, done.Revision, target.Revision)
	}
	return target, nil
}

// secondRollback refuses a rollback to a target, because the revision done is one already. The error is an apiv1.CodeInvalid.
func secondRollback(k config.Key, done, target uint64) error {
	return failure(apiv1.CodeInvalid, "revision %d of %s was a rollback already, and its content is still in force, so nothing was changed. "+
		"To publish revision %d all the same: rollcall configs rollback %s/%s %[3]d -n %[6]s", done, k, target, k.Group, k.DataID, k.Namespace)
}

func previousFormal(c *config.Config) *config.Version {
	if v := c.Previous(""); v != nil {
		return v
	}
	for _, v := range slices.Backward(c.Versions) {
		if c.Formal != nil && v.Gray.Name == "" && !v.Deleted() && v.Value != c.Formal.Value {
			return v
		}
	}
	return nil
}

// rollbackInForce is a rollback that came after the target, nil if there is none. A retried job or a second person on call
// would otherwise undo it, and bring the bad text back.
func rollbackInForce(c *config.Config, target *config.Version) *config.Version {
	for _, v := range slices.Backward(c.Versions) {
		undoes := v.Cause.Kind == config.RolledBack || v.Cause.Kind == config.Restored
		if undoes && c.Formal != nil && v.Gray.Name == "" && v.Revision > target.Revision {
			return v
		}
	}
	return nil
}

// lastGrayChange is the newest version if that is of a gray content. It is nil for a promotion, which ends a
// gray content in the write that changes the formal one.
func lastGrayChange(c *config.Config) *config.Version {
	last := c.Versions[len(c.Versions)-1]
	formal := c.Formal
	promoted := last.Deleted() && formal != nil && formal.Time == last.Time && formal.Revision+1 == last.Revision
	if last.Gray.Name == "" || promoted {
		return nil
	}
	return last
}
