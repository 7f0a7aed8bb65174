/** Amazon EBS. Its operations are part of the EC2 API, in {@code ec2.api}. */
@NullMarked
package io.gantry.control.services.ebs;

import org.jspecify.annotations.NullMarked;
